import Foundation
import Grading
import Platform
import Testing

/// Starts a child under a test host whose arguments we don't know, such as Xcode's.
///
/// An exit test starts the process, which then calls Swift Testing's entry point for tools.
enum HostedProcess {
  private typealias EntryPoint =
    @convention(thin) @Sendable (
      UnsafeRawBufferPointer?, @escaping @Sendable (UnsafeRawBufferPointer) -> Void
    ) async throws -> Bool

  /// A symbol to use instead of the entry point's. Setting it forces this path, to test it on
  /// Linux.
  static let override: String? = ProcessInfo.processInfo.environment["WORKBOOK_TEST_ENTRY_POINT"]
  private static let symbol: String = override ?? "swt_abiv0_getEntryPoint"

  static var hasEntryPoint: Bool { RuntimeSymbol.address(of: symbol) != nil }

  /// An exit test inherits our environment, and the runtime reads these variables at launch.
  private static let exportVariables: Void = {
    for name in ["SWIFT_DETERMINISTIC_HASHING", "SWIFT_BACKTRACE"] {
      setenv(name, StepLauncher.environment[name, default: ""], 1)
    }
  }()

  /// Runs the child until it exits. Call it only within a test's scope.
  static func run(_ request: ChildRequest, for test: Test) async throws -> ProcessExit {
    _ = exportVariables
    let json: String = try request.json
    let status = Locked<ExitStatus?>(nil)
    // The exit test is only a means of starting a process, so its own verdict doesn't matter.
    let filter = IssueHandlingTrait.filterIssues { _ in false }
    try await filter.provideScope(for: test, testCase: nil) {
      let result = await #expect(processExitsWith: .failure) { [json = json as String] in
        try await HostedProcess.main(request: json)
      }
      status.withLock { $0 = result?.exitStatus }
    }
    guard case .signal(let number) = status.value else { return .exited(1) }
    return number == SIGALRM ? .timedOut : .signaled(number)
  }

  /// Runs the requested test in this process. It never exits with 0.
  static func main(request json: String) async throws {
    setenv(ChildRequest.variable, json, 1)
    guard let request = ChildRequest.current else { _exit(1) }
    alarm(UInt32(StepLauncher.timeout.components.seconds))
    let log = try FileHandle(forWritingTo: request.logFile)
    for stream in [STDOUT_FILENO, STDERR_FILENO] { dup2(log.fileDescriptor, stream) }
    try Data().write(to: request.eventsFile)
    let events = try FileHandle(forWritingTo: request.eventsFile)
    // These mirror the command-line options. `ChildRun` doesn't depend on them to find its test.
    let options: [String: Any] = [
      "filter": [request.filter], "verbosity": Int.min,
      "eventStreamVersion": EventStream.version, "attachmentsPath": request.attachmentsFolder.path,
    ]
    let data = try JSONSerialization.data(withJSONObject: options)
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: data.count, alignment: 1)
    buffer.copyBytes(from: data)
    typealias Getter = @convention(c) () -> UnsafeRawPointer
    let getter = unsafeBitCast(RuntimeSymbol.address(of: symbol), to: Getter.self)
    _ = try await unsafeBitCast(getter(), to: EntryPoint.self)(UnsafeRawBufferPointer(buffer)) {
      try? events.write(contentsOf: Data($0) + [UInt8(ascii: "\n")])
    }
    _exit(1)
  }
}
