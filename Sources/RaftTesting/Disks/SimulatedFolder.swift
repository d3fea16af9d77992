public import Contracts
public import Simulator

/// A folder in virtual time, whose disk can fail, fill up and lose its power.
///
/// Confined to the simulation's thread.
public final class SimulatedFolder: DataFolder, @unchecked Sendable {
  /// What goes wrong with an operation.
  public enum OperationFault: Hashable, Sendable {
    /// It throws. A write has arrived in part; what a `sync` should have saved is lost.
    case ioError
    /// The power goes before it takes effect. No operation returns any more.
    case powerFailure
  }

  /// What the disk says when it does not do its part.
  public struct Failure: Error, Hashable, CustomStringConvertible {
    public let operation: String
    public var description: String { "the disk failed at \(operation)" }
  }

  private let simulation: Simulation
  private var rng: SeededGenerator
  public private(set) var contents: DiskContents
  /// How many operations have begun that write or sync.
  public private(set) var operationCount = 0
  /// How many times a file was synced.
  public private(set) var syncCount = 0
  public private(set) var hasFailed = false
  /// What goes wrong, by the number of the operation; the first has the number 1.
  public var faults: [Int: OperationFault] = [:]
  /// Called when something has reached the disk.
  public var onSync: () -> Void = {}
  /// Called when an operation has failed, or the power has gone.
  public var onFault: (OperationFault) -> Void = { _ in }
  /// Called when an operation that writes or syncs begins, and when it has done its part.
  public var onOperation: (_ operation: String, _ isDone: Bool) -> Void = { _, _ in }
  /// Whether a file can be read. Where it cannot, `read` throws.
  public var isReadable: (_ file: String) -> Bool = { _ in true }
  /// How long a sync takes, in microseconds.
  public var syncLatency = 500...4_000
  private var isHalted = false
  /// Operations whose server is gone: they return when all is over.
  private var abandoned: [UnsafeContinuation<Void, Never>] = []
  private var isReleased = false

  public init(
    _ contents: DiskContents = DiskContents(), in simulation: Simulation, seed: UInt64 = 0
  ) {
    self.contents = contents
    self.simulation = simulation
    rng = SeededGenerator(seed: seed ^ 0xF01D)
  }

  /// From now on no operation returns: the server that called it is gone.
  public func halt() { isHalted = true }

  /// Lets the tasks of a server that is gone come to their end. One that goes on is not heard.
  public func release() {
    (isHalted, isReleased) = (true, true)
    for operation in abandoned { operation.resume() }
    abandoned = []
  }

  // MARK: - Operations

  nonisolated(nonsending) public func read(_ file: String) async throws -> [UInt8]? {
    let bytes = contents[file]
    try await wait(20...200)
    if !isReadable(file) { throw Failure(operation: "reading \(file)") }
    return bytes
  }

  nonisolated(nonsending) public func append(_ bytes: [UInt8], to file: String) async throws {
    switch begin() {
    case nil: contents.append(bytes, to: file)
    case .ioError: contents.append(Array(bytes.prefix(rng.pick(from: bytes.count + 1))), to: file)
    case .powerFailure: break
    }
    try await finish("writing \(file)", 5...50)
  }

  nonisolated(nonsending) public func cut(_ file: String, to length: Int) async throws {
    if begin() == nil { contents.truncate(file, to: length) }
    try await finish("cutting \(file)", 5...50)
  }

  nonisolated(nonsending) public func sync(_ file: String) async throws {
    syncCount += 1
    let trouble = begin()
    let mark = contents.mark(file)
    if trouble == .ioError, let mark { contents.lose(upTo: mark) }
    try await finish("syncing \(file)", syncLatency) {
      guard let mark, trouble == nil else { return }
      self.contents.sync(upTo: mark)
      self.onSync()
    }
  }

  nonisolated(nonsending) public func replace(
    _ file: String, with draft: String
  ) async throws {
    let isDone = begin() == nil && contents.replace(file, with: draft)
    try await finish("renaming \(draft)", 5...50)
    if !isDone { throw Failure(operation: "renaming \(draft): there is no such file") }
  }

  nonisolated(nonsending) public func syncFolder() async throws {
    let trouble = begin()
    let names = contents.names
    try await finish("syncing the folder", syncLatency) {
      guard trouble == nil else { return }
      self.contents.syncNames(names)
      self.onSync()
    }
  }

  // MARK: - Trouble and time

  private var currentFault: OperationFault?

  /// Counts an operation, and says what goes wrong with it.
  private func begin() -> OperationFault? {
    operationCount += 1
    currentFault = isHalted ? .powerFailure : faults[operationCount]
    if currentFault == .powerFailure { isHalted = true }
    if currentFault == .ioError { hasFailed = true }
    return currentFault
  }

  /// Lets the operation take its time, and has it take effect at the end.
  nonisolated(nonsending) private func finish(
    _ operation: String, _ microseconds: ClosedRange<Int>, then effect: () -> Void = {}
  ) async throws {
    let trouble = currentFault
    currentFault = nil
    onOperation(operation, false)
    if let trouble { onFault(trouble) }
    try await wait(microseconds)
    if trouble == .ioError { throw Failure(operation: operation) }
    effect()
    onOperation(operation, true)
  }

  nonisolated(nonsending) private func wait(_ microseconds: ClosedRange<Int>) async throws {
    let time = Int64(microseconds.lowerBound + rng.pick(from: microseconds.count)) * 1_000
    if !isHalted {
      await withUnsafeContinuation { (waiting: UnsafeContinuation<Void, Never>) in
        simulation.wake(at: simulation.nanoseconds + time) { _ in waiting.resume() }
      }
    }
    guard isHalted else { return }
    await withUnsafeContinuation { (waiting: UnsafeContinuation<Void, Never>) in
      if !isReleased { abandoned.append(waiting) }
    }
    throw CancellationError()
  }
}
