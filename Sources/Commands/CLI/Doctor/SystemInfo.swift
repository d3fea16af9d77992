internal import Curriculum
internal import Feedback
internal import Foundation
internal import Networking
internal import Platform
internal import Releases

/// The properties of this machine that the workbook depends on.
struct SystemInfo: Sendable {
  var machine: MachineInfo
  /// The output of `swift --version`, or nil if it failed.
  var swiftVersionOutput: String?
  /// The minimum Swift version, such as "6.3".
  var requiredSwiftVersion: String
  /// The active developer directory on macOS, or nil if there is none.
  var developerFolder: String?
  var gitVersionOutput: String?
  var freeDiskBytes: Int?
  var root: URL
  var home: URL
  var isWritable: Bool
  /// Why loopback connections fail, or nil if they work.
  var networkProblem: String?
  /// Those of `runtimeSymbols` that this machine's concurrency runtime doesn't have.
  var missingRuntimeSymbols: [String] = []

  /// What the simulator looks up by name. Without these, it can reject a correct answer.
  static let runtimeSymbols: [String] = [
    "swift_task_enqueueGlobal_hook", "swift_task_enqueueMainExecutor_hook",
    "swift_task_getMainExecutor_hook", "swift_task_isCurrentExecutorWithFlags",
    "swift_task_getJobTaskId",
  ]

  static func collect(in context: CommandContext) async -> SystemInfo {
    /// Returns a program's output, or nil if the program is missing or fails.
    func output(of program: String, _ argument: String) async -> String? {
      let result = try? await context.program(program, [argument]).output(timeout: .seconds(60))
      return result?.status == .exited(0) ? result?.lines.joined(separator: "\n") : nil
    }
    let manager = FileManager.default
    let root = context.root
    let build = context.url(".build").path
    let manifest = try? context.read("Package.swift")
    let toolsVersion = manifest?.firstMatch(of: /swift-tools-version: ?([\d.]+)/)?.1
    let disk = try? manager.attributesOfFileSystem(forPath: root.path)
    return SystemInfo(
      machine: .current, swiftVersionOutput: await output(of: "swift", "--version"),
      requiredSwiftVersion: String(toolsVersion ?? ""),
      developerFolder: await output(of: "xcode-select", "-p"),
      gitVersionOutput: await output(of: "git", "--version"),
      freeDiskBytes: (disk?[.systemFreeSize] as? NSNumber)?.intValue, root: root,
      home: manager.homeDirectoryForCurrentUser.realPath,
      isWritable: manager.isWritableFile(atPath: root.path)
        && (!manager.fileExists(atPath: build) || manager.isWritableFile(atPath: build)),
      networkProblem: networkProblem,
      missingRuntimeSymbols: runtimeSymbols.filter { RuntimeSymbol.address(of: $0) == nil })
  }

  /// The error from listening on a loopback port and connecting to it, if any.
  private static var networkProblem: String? {
    guard let address = SocketAddress("127.0.0.1:0") else { return nil }
    do {
      let listener = try Listener(address: address, loop: EventLoop())
      defer { listener.close() }
      _ = try LoopbackConnection(
        port: listener.address.port, deadline: MonotonicClock.nanoseconds + 5_000_000_000)
      return nil
    } catch let error as SystemError {
      return "\(error)"
    } catch {
      return "The connection was refused."
    }
  }
}

extension SystemInfo {
  private var isMac: Bool { machine.system.hasPrefix("macOS") }

  /// How to switch to Xcode, or nil if it's already selected or this isn't a Mac.
  private var xcodeAdvice: String? {
    guard isMac, developerFolder?.contains("/CommandLineTools") ?? true else { return nil }
    return "Install Xcode from the App Store, open it once, and run "
      + "`sudo xcode-select --switch /Applications/Xcode.app`."
  }

  var diagnoses: [Diagnosis] {
    [
      Diagnosis("workbook", .ok, WorkbookVersion.current),
      machineDiagnosis, compilerDiagnosis, runtimeDiagnosis, gitDiagnosis, diskDiagnosis,
      folderDiagnosis, networkDiagnosis,
    ]
  }

  private var machineDiagnosis: Diagnosis {
    guard machine.memory < 3 << 30 else { return Diagnosis("machine", .ok, "\(machine)") }
    return Diagnosis(
      "machine", .warning, "\(machine)",
      remedy: "The compiler may run out of memory. If a build is killed, close other programs and "
        + "try again.")
  }

  private var compilerDiagnosis: Diagnosis {
    let macAdvice: String =
      "Update Xcode to 26.4 or later. If you have swiftly, run `swiftly unlink`."
    let linuxAdvice: String = "Install Swift with swiftly, from swift.org/install."
    let installAdvice: String = xcodeAdvice ?? (isMac ? macAdvice : linuxAdvice)
    guard let match = swiftVersionOutput?.firstMatch(of: /Swift version (\d+(?:\.\d+)*)/) else {
      return Diagnosis(
        "Swift", .error, "`swift --version` failed.", remedy: installAdvice,
        details: swiftVersionOutput.map { [$0] } ?? [])
    }
    let version = String(match.1)
    guard version.compare(requiredSwiftVersion, options: .numeric) != .orderedAscending else {
      return Diagnosis(
        "Swift", .error, "\(version) is too old. The workbook requires \(requiredSwiftVersion).",
        remedy: installAdvice)
    }
    let message: String = version + (developerFolder.map { ", with the tools in \($0)" } ?? "")
    guard let xcodeAdvice else { return Diagnosis("Swift", .ok, message) }
    return Diagnosis(
      "Swift", developerFolder == nil ? .error : .warning, message,
      remedy: "Without Xcode, builds and tests can fail. \(xcodeAdvice)")
  }

  private var runtimeDiagnosis: Diagnosis {
    guard !missingRuntimeSymbols.isEmpty else {
      return Diagnosis("runtime", .ok, "Has the hooks that the simulator needs.")
    }
    return Diagnosis(
      "runtime", .error, "Lacks hooks that the simulator needs, so a correct answer could fail.",
      remedy: isMac
        ? "The concurrency runtime is part of macOS. Update to macOS 26.2 or later."
        : "Install Swift with swiftly, from swift.org/install, and please send the report.",
      details: missingRuntimeSymbols)
  }

  private var gitDiagnosis: Diagnosis {
    guard let version = gitVersionOutput?.firstMatch(of: /\d+(?:\.\d+)+/) else {
      return Diagnosis(
        "git", .warning, "Not installed.",
        remedy: "The workbook works without it, but you need it to get updates with `git pull`.")
    }
    return Diagnosis("git", .ok, String(version.0))
  }

  private var diskDiagnosis: Diagnosis {
    guard let freeDiskBytes else {
      return Diagnosis("disk", .warning, "Can't determine the free space.")
    }
    guard freeDiskBytes >= 2_000_000_000 else {
      // The first chapters need less, and the rest may already be built.
      let status: Diagnosis.Status = freeDiskBytes < 1_000_000_000 ? .error : .warning
      return Diagnosis(
        "disk", status, "\(freeDiskBytes / 1_000_000) MB free.",
        remedy: "Free up some space. Building and running every chapter takes about 2 GB.")
    }
    return Diagnosis("disk", .ok, "\(freeDiskBytes / 1_000_000_000) GB free.")
  }

  private var folderDiagnosis: Diagnosis {
    guard isWritable else {
      return Diagnosis(
        "folder", .error, "Grading needs to build in \(root.path), which isn't writable.",
        remedy: "Copy the workbook to a folder that you own, and run the command there.")
    }
    let iCloudFolders = ["Desktop", "Documents", "Library/Mobile Documents"]
    let isInCloud = iCloudFolders.contains { root.path.hasPrefix("\(home.path)/\($0)/") }
    guard isMac, isInCloud else { return Diagnosis("folder", .ok, root.path) }
    return Diagnosis(
      "folder", .warning, "\(root.path) may be synced with iCloud.",
      remedy: "If a build fails with “detritus not allowed”, move the clone to your home folder.")
  }

  private var networkDiagnosis: Diagnosis {
    guard let networkProblem else {
      return Diagnosis("network", .ok, "Connections to 127.0.0.1 work.")
    }
    return Diagnosis(
      "network", .warning, "Can't connect to 127.0.0.1. \(networkProblem)",
      remedy: "`check` still works, but `cluster` and `finale` won't. See whether a firewall or "
        + "sandbox is blocking local connections.")
  }
}
