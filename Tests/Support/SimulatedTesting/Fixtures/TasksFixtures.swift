public import Contracts
import Platform
import Simulator

extension TasksContract {
  /// Returns a `State` on the simulator's clock. Each file contains its name in capital letters.
  ///
  /// - Parameter readSeconds: How long each file takes to read. Any other file is missing.
  public static func make(readSeconds: [String: Int] = [:]) throws -> Self {
    let simulation = try SimulatedRun.require().simulation
    let files = TestFiles(readSeconds: readSeconds, simulation: simulation)
    return Self(clock: simulation.clock, files: files, disk: files, threads: files)
  }
}

/// The error for a file that doesn't exist.
public struct NoSuchFile: Error, Equatable {
  public let name: String
}

/// The files, the disk and the threads that chapter 1 injects.
private struct TestFiles: AsyncFileSystem, BlockingDisk, BlockingExecutor {
  /// How long the dedicated thread has been blocked, or nil if the caller isn't on one.
  @TaskLocal private static var blockedTime: Locked<Duration>?

  let readSeconds: [String: Int]
  let simulation: Simulation

  func read(_ name: String) async throws -> String {
    try await simulation.clock.sleep(for: readTime(of: name))
    return name.uppercased()
  }

  func readBlocking(_ name: String) throws -> String {
    let time = try readTime(of: name)
    if let blockedTime = Self.blockedTime {
      blockedTime.withLock { $0 += time }
    } else {
      simulation.block(for: time)
    }
    return name.uppercased()
  }

  func run<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws -> Value {
    let time = Locked(Duration.zero)
    let value = try Self.$blockedTime.withValue(time, operation: body)
    try await simulation.clock.sleep(for: time.value)
    return value
  }

  private func readTime(of name: String) throws -> Duration {
    guard let seconds = readSeconds[name] else { throw NoSuchFile(name: name) }
    return .seconds(seconds)
  }
}

/// A chunk that occupies its thread for one second.
public struct TestChunk: Chunk {
  private let value: Int

  public init(_ value: Int) { self.value = value }

  public func compute() -> Int {
    SimulatedRun.current?.simulation.block(for: .seconds(1))
    return value
  }
}

/// A job whose serial part and pieces take one second each.
public struct TestJob: Job {
  public let pieces: Int

  public init(pieces: Int) { self.pieces = pieces }

  public func serialPart() async throws { try await advanceTime(by: .seconds(1)) }
  public func piece(_ number: Int) async throws { try await advanceTime(by: .seconds(1)) }
}

/// Records the virtual times at which something happens.
public struct TimeRecorder: Sendable {
  private let recorded: Locked<[Duration]> = Locked([])

  public init() {}

  public var times: [Duration] { recorded.value }

  public func record() { recorded.withLock { $0.append(elapsedTime) } }
}
