public import Foundation
internal import Synchronization

/// How a child process ended.
public enum ExitStatus: Hashable, Sendable {
  case exited(Int32)
  case signaled(Int32)
  /// It took longer than it was given, and was killed.
  case timedOut
}

/// A program run as a child: bounded in time, and gone when this process goes.
public struct ChildProcess: Sendable {
  public var executable: URL
  public var arguments: [String]
  public var environment: [String: String]
  public var directory: URL?

  public init(
    executable: URL, arguments: [String],
    environment: [String: String] = ProcessInfo.processInfo.environment, directory: URL? = nil
  ) {
    self.executable = executable
    self.arguments = arguments
    self.environment = environment
    self.directory = directory
  }

  /// Runs the program with its output going to `output`, and waits for its end.
  ///
  /// - Parameter limit: after this much time the child is killed.
  /// - Throws: where the program cannot be started.
  public func run(output: FileHandle, timeout: Duration?) async throws -> ExitStatus {
    try await run(output: output, timeout: timeout) { _ in }
  }

  /// Runs the program and tells each line of its output and of its errors as it comes.
  ///
  /// - Parameters:
  ///   - onStart: called once the program runs.
  ///   - onPart: called with the beginning of a line whose end has not come yet.
  /// - Throws: where the program cannot be started.
  public func run(
    timeout: Duration? = nil, onStart: @Sendable (RunningChild) -> Void = { _ in },
    onPartialLine: @escaping @Sendable (String) -> Void = { _ in },
    onLine: @escaping @Sendable (String) -> Void
  ) async throws -> ExitStatus {
    let pipe = ChildRegistry.makePipe()
    let (ends, ended) = AsyncStream<Void>.makeStream()
    let end = try await run(output: pipe.fileHandleForWriting, timeout: timeout) { child in
      onStart(child)
      // Only the child may hold the writing end now, or the reader would wait for ever.
      try? pipe.fileHandleForWriting.close()
      Thread {
        Self.readLines(from: pipe.fileHandleForReading, onPartialLine, onLine)
        ended.finish()
      }.start()
    }
    await Self.wait(for: ends)
    return end
  }

  private static func readLines(
    from file: FileHandle, _ onPart: (String) -> Void, _ onLine: (String) -> Void
  ) {
    var rest = Data()
    while true {
      let data = file.availableData
      if data.isEmpty { break }
      rest.append(data)
      while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
        onLine(String(decoding: rest[rest.startIndex..<end], as: UTF8.self))
        rest = Data(rest[(end + 1)...])
      }
      if !rest.isEmpty { onPart(String(decoding: rest, as: UTF8.self)) }
    }
    if !rest.isEmpty { onLine(String(decoding: rest, as: UTF8.self)) }
  }

  private func run(
    output: FileHandle, timeout: Duration?, onStart: (RunningChild) -> Void
  ) async throws -> ExitStatus {
    let process = Process()
    process.executableURL = executable
    process.arguments = arguments
    process.environment = environment
    process.currentDirectoryURL = directory
    process.standardOutput = output
    process.standardError = output
    // The child watches this pipe: it closes when this process ends, however it ends.
    let lifeline = ChildRegistry.makePipe()
    process.standardInput = lifeline
    let timedOut = Locked(false)
    let (ends, ended) = AsyncStream<Void>.makeStream()
    process.terminationHandler = { _ in ended.finish() }
    let child = try ChildRegistry.start(process)
    defer { ChildRegistry.remove(child) }
    onStart(RunningChild(pid: child))
    let killer = timeout.map { timeout in
      Task {
        try await Task.sleep(for: timeout)
        timedOut.value = true
        ChildRegistry.killTree(of: child)
      }
    }
    await withTaskCancellationHandler {
      await Self.wait(for: ends)
    } onCancel: {
      ChildRegistry.killTree(of: child)
    }
    killer?.cancel()
    try? lifeline.fileHandleForWriting.close()
    // The process may have ended by itself just before its time ran out.
    if process.terminationReason == .exit { return .exited(process.terminationStatus) }
    return timedOut.value ? .timedOut : .signaled(process.terminationStatus)
  }

  /// Waits for the end of a stream, also in a task that is cancelled: there a loop over it ends at
  /// once, and a process that has not ended yet cannot be asked how it did.
  private static func wait(for ends: AsyncStream<Void>) async {
    await Task { for await _ in ends {} }.value
  }
}

/// A child that has been started: a value with which it can be killed, paused and resumed.
public struct RunningChild: Hashable, Sendable {
  /// The system's number of the process.
  public let pid: Int32

  /// Ends it at once, as `kill -9` does: it gets no chance to tidy up.
  public func kill() { ChildRegistry.send(SIGKILL, to: self) }

  /// Stops it where it stands. It keeps everything, its connections too, and does nothing.
  public func pause() { ChildRegistry.send(SIGSTOP, to: self) }

  /// Lets it go on after `pause`.
  public func resume() { ChildRegistry.send(SIGCONT, to: self) }
}

/// The children that run at the moment, so that an interrupted command leaves none behind.
public enum ChildRegistry {
  /// Nil once this process is about to end: nothing is started any more.
  private static let running = Mutex<Set<Int32>?>([])

  /// Starts the process and remembers it, with no moment between the two.
  static func start(_ process: Process) throws -> Int32 {
    try running.withLock { running in
      guard running != nil else { throw CancellationError() }
      try process.run()
      running?.insert(process.processIdentifier)
      return process.processIdentifier
    }
  }

  /// A pipe to one child alone, made while no other child is being started.
  ///
  /// Otherwise the other child would inherit the pipe's ends and hold them for as long as it runs,
  /// and a reader of this pipe would wait for the end of both children.
  static func makePipe() -> Pipe { running.withLock { _ in Pipe() } }

  static func remove(_ child: Int32) { running.withLock { _ = $0?.remove(child) } }

  /// Sends a signal to a child, unless it has ended: its number may be another process's by then.
  static func send(_ signal: Int32, to child: RunningChild) {
    running.withLock { running in
      if running?.contains(child.pid) == true { kill(child.pid, signal) }
    }
  }

  /// Kills every child with all that it has started, and lets no other start.
  public static func terminateAll() {
    running.withLock { running in
      for child in running.take() ?? [] { killTree(of: child) }
    }
  }
}
