public import Contracts
public import Simulator

/// A data folder that simulates I/O errors and power failures. Confined to the simulation's thread.
public final class SimulatedFolder: DataDirectory, @unchecked Sendable {
  public enum OperationFault: Hashable, Sendable {
    /// The operation throws. A failed write may be partly applied, and a failed sync loses data.
    case ioError
    /// The power fails before the operation takes effect, and no operation returns after that.
    case powerFailure
  }

  public struct Failure: Error, Hashable, CustomStringConvertible {
    public let operation: String
    public var description: String { "the disk failed while \(operation)" }
  }

  private let simulation: Simulation
  private var rng: SeededGenerator
  public private(set) var contents: DiskContents
  /// The number of writes and syncs that have started.
  public private(set) var operationCount = 0
  /// The number of file syncs, not counting directory syncs.
  public private(set) var syncCount = 0
  /// The number of file syncs that had nothing new to make durable.
  package private(set) var emptySyncCount: Int = 0
  public private(set) var hasFailed = false
  /// The faults to inject, keyed by operation number starting at 1.
  public var faults: [Int: OperationFault] = [:]
  /// Called when data becomes durable.
  public var onSync: () -> Void = {}
  public var onFault: (OperationFault) -> Void = { _ in }
  /// Called when a write or sync starts, and again when it succeeds.
  public var onOperation: (_ operation: DiskOperation, _ isDone: Bool) -> Void = { _, _ in }
  /// Called with the resources that each operation uses.
  var onUse: (Resource, _ amount: Int) -> Void = { _, _ in }
  /// Returns false to make `read` throw for the given file.
  public var isReadable: (_ file: String) -> Bool = { _ in true }
  /// The range of sync latencies, in microseconds.
  public var syncLatency = 500...4_000
  private var isHalted = false
  /// Operations left suspended by a crash. `release()` resumes them.
  private var suspendedOperations: [UnsafeContinuation<Void, Never>] = []
  private var isReleased = false

  public init(_ contents: DiskContents = DiskContents(), simulation: Simulation, seed: UInt64 = 0) {
    self.contents = contents
    self.simulation = simulation
    rng = SeededGenerator(seed: seed ^ 0xF01D)
  }

  /// Suspends every current and future operation, because the server has crashed.
  public func halt() { isHalted = true }

  /// Cancels the suspended operations so that their tasks can end. Later operations never return.
  public func release() {
    (isHalted, isReleased) = (true, true)
    for operation in suspendedOperations { operation.resume() }
    suspendedOperations = []
  }

  /// The disk, including the page cache, just after an operation.
  public typealias CrashPoint = (operation: DiskOperation, disk: DiskContents)

  /// The most copies of the disk to keep at once. An endless loop would fill memory with them.
  package static let maxCrashPoints: Int = 2_000

  /// Runs `work`, and returns the state of the disk after each operation, up to `maxCrashPoints`.
  nonisolated(nonsending) public func crashPoints(
    during work: nonisolated(nonsending) () async throws -> Void
  ) async rethrows -> [CrashPoint] {
    var points: [CrashPoint] = []
    onOperation = { [unowned self] operation, isDone in
      if isDone, points.count < Self.maxCrashPoints { points.append((operation, contents)) }
    }
    defer { onOperation = { _, _ in } }
    try await work()
    return points
  }

  nonisolated(nonsending) public func read(_ file: String) async throws -> [UInt8]? {
    try validate(file)
    let bytes = contents[file]
    onUse(.bytesRead, bytes?.count ?? 0)
    try await wait(20...200)
    if !isReadable(file) { throw Failure(operation: "reading \(file)") }
    return bytes
  }

  nonisolated(nonsending) public func append(_ bytes: [UInt8], to file: String) async throws {
    try validate(file)
    onUse(.bytesWritten, bytes.count)
    switch beginOperation() {
    case nil: contents.append(bytes, to: file)
    case .ioError:
      contents.append(Array(bytes.prefix(rng.nextIndex(below: bytes.count + 1))), to: file)
    case .powerFailure: break
    }
    try await finishOperation(.write(file: file), latency: 5...50)
  }

  nonisolated(nonsending) public func truncate(_ file: String, to length: Int) async throws {
    try validate(file)
    if beginOperation() == nil { contents.truncate(file, to: length) }
    try await finishOperation(.truncate(file: file), latency: 5...50)
  }

  nonisolated(nonsending) public func sync(_ file: String) async throws {
    try validate(file)
    syncCount += 1
    if contents.isSynced(file) { emptySyncCount += 1 }
    let fault = beginOperation()
    let checkpoint = contents.checkpoint(for: file)
    if fault == .ioError, let checkpoint { contents.loseWrites(upTo: checkpoint) }
    try await finishOperation(.fsync(file: file), latency: syncLatency) {
      guard let checkpoint, fault == nil else { return }
      self.contents.sync(upTo: checkpoint)
      self.onSync()
    }
  }

  nonisolated(nonsending) public func rename(_ source: String, to file: String) async throws {
    try validate(source)
    try validate(file)
    let didRename = beginOperation() == nil && contents.replace(file, with: source)
    try await finishOperation(.rename(source: source), latency: 5...50)
    if !didRename { throw Failure(operation: "renaming \(source), which doesn't exist") }
  }

  nonisolated(nonsending) public func syncDirectory() async throws {
    let fault = beginOperation()
    let names = contents.names
    try await finishOperation(.fsyncFolder, latency: syncLatency) {
      guard fault == nil else { return }
      self.contents.syncNames(names)
      self.onSync()
    }
  }

  private func validate(_ name: String) throws {
    guard InvalidFileName.isAllowed(name) else { throw InvalidFileName(name) }
  }

  private var currentFault: OperationFault?

  private func beginOperation() -> OperationFault? {
    operationCount += 1
    currentFault = isHalted ? .powerFailure : faults[operationCount]
    if currentFault == .powerFailure { isHalted = true }
    if currentFault == .ioError { hasFailed = true }
    return currentFault
  }

  /// Waits for the operation's latency, and then applies its effect.
  nonisolated(nonsending) private func finishOperation(
    _ operation: DiskOperation, latency microseconds: ClosedRange<Int>, then effect: () -> Void = {}
  ) async throws {
    let fault = currentFault
    currentFault = nil
    if operation.isFsync { onUse(.fsyncs, 1) }
    onOperation(operation, false)
    if let fault { onFault(fault) }
    try await wait(microseconds)
    if fault == .ioError { throw Failure(operation: operation.description) }
    effect()
    onOperation(operation, true)
  }

  nonisolated(nonsending) private func wait(_ microseconds: ClosedRange<Int>) async throws {
    let time = Int64(rng.int(in: microseconds)) * 1_000
    if !isHalted {
      await withUnsafeContinuation { (continuation: UnsafeContinuation<Void, Never>) in
        simulation.wake(at: simulation.nanoseconds + time) { _ in continuation.resume() }
      }
    }
    guard isHalted else { return }
    await withUnsafeContinuation { if !isReleased { suspendedOperations.append($0) } }
    throw CancellationError()
  }
}
