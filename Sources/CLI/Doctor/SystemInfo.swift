internal import Foundation
internal import Networking
internal import Platform

/// The machine, as far as the workbook depends on it.
struct SystemInfo: Sendable {
  var machine: MachineInfo
  var isMac: Bool
  /// What `swift --version` prints; nil where there is none.
  var swift: String?
  /// The version that the workbook needs: "6.3".
  var requiredSwiftVersion: String
  /// Where macOS takes its compilers from; nil where it has none.
  var developerFolder: String?
  var git: String?
  /// The free bytes of the disk that the workbook is on.
  var freeDiskBytes: Int?
  var root: URL
  var home: URL
  var isWritable: Bool
  /// Why no program can reach another one here; nil where it can.
  var networkProblem: String?

  #if os(macOS)
    private static let isMac = true
  #else
    private static let isMac = false
  #endif

  static func collect(in surroundings: CommandContext) async -> SystemInfo {
    let manager = FileManager.default
    let root = surroundings.root
    let build = surroundings.url(".build").path
    let manifest = (try? surroundings.read("Package.swift")) ?? ""
    let disk = try? manager.attributesOfFileSystem(forPath: root.path)
    return SystemInfo(
      machine: .current, isMac: Self.isMac,
      swift: await output(of: "swift", "--version", surroundings),
      requiredSwiftVersion: manifest.firstMatch(of: /swift-tools-version: ?([\d.]+)/).map {
        String($0.1)
      } ?? "",
      developerFolder: Self.isMac ? await output(of: "xcode-select", "-p", surroundings) : nil,
      git: await output(of: "git", "--version", surroundings),
      freeDiskBytes: (disk?[.systemFreeSize] as? NSNumber)?.intValue, root: root,
      home: manager.homeDirectoryForCurrentUser.realPath,
      isWritable: manager.isWritableFile(atPath: root.path)
        && (!manager.fileExists(atPath: build) || manager.isWritableFile(atPath: build)),
      networkProblem: networkProblem)
  }

  /// What a program prints; nil where it is missing, or fails.
  private static func output(
    of program: String, _ argument: String, _ surroundings: CommandContext
  ) async -> String? {
    let child = surroundings.program(program, [argument])
    guard let (lines, end) = try? await child.output(timeout: .seconds(60)) else { return nil }
    return end == .exited(0) ? lines.joined(separator: "\n") : nil
  }

  /// Opens a port of this machine alone, and connects to it.
  private static var networkProblem: String? {
    guard let address = SocketAddress("127.0.0.1:0") else { return nil }
    do {
      let listener = try Listener(at: address, on: EventLoop())
      defer { listener.close() }
      _ = try LoopbackConnection(
        port: listener.address.port, until: MonotonicClock.nanoseconds + 5_000_000_000)
      return nil
    } catch let error as SystemError {
      return "\(error)"
    } catch {
      return "The connection was refused."
    }
  }
}

// MARK: - What follows from them

extension SystemInfo {
  var diagnoses: [Diagnosis] {
    [system, compiler, versionControl, disk, folder, network]
  }

  private var system: Diagnosis {
    guard machine.memory < 3 << 30 else { return Diagnosis("machine", .ok, "\(machine)") }
    return Diagnosis(
      "machine", .warning, "\(machine)",
      remedy:
        "That is little memory for a compiler. If a build is killed, close other programs, and "
        + "type the command again.")
  }

  private var compiler: Diagnosis {
    let install =
      isMac
      ? "Get Xcode 26.4 or later, which needs macOS 26.2. On an earlier macOS, type "
        + "`xcode-select --install`, and then get Swift from swift.org/install."
      : "Get it from swift.org/install."
    guard let match = swift?.firstMatch(of: /Swift version (\d+(?:\.\d+)*)/) else {
      return Diagnosis(
        "Swift", .error, "`swift --version` does not work here.", remedy: install,
        details: swift.map { [$0] } ?? [])
    }
    let version = String(match.1)
    guard version.compare(requiredSwiftVersion, options: .numeric) != .orderedAscending else {
      return Diagnosis(
        "Swift", .error, "\(version) is too old: the workbook needs \(requiredSwiftVersion).",
        remedy: install)
    }
    let origin = developerFolder.map { ", with the tools in \($0)" } ?? ""
    guard isMac, developerFolder == nil else {
      return Diagnosis("Swift", .ok, version + origin)
    }
    return Diagnosis(
      "Swift", .error, "\(version), without the command line tools of macOS.",
      remedy: "Type `xcode-select --install`.")
  }

  private var versionControl: Diagnosis {
    guard let version = git?.firstMatch(of: /\d+(?:\.\d+)+/) else {
      return Diagnosis(
        "git", .warning, "is missing.",
        remedy: "The workbook works without it. You need it to get later versions with `git pull`.")
    }
    return Diagnosis("git", .ok, String(version.0))
  }

  private var disk: Diagnosis {
    guard let freeDiskBytes else {
      return Diagnosis("disk", .warning, "does not tell its free space.")
    }
    guard freeDiskBytes >= 1_000_000_000 else {
      return Diagnosis(
        "disk", .error, "\(freeDiskBytes / 1_000_000) MB are free.",
        remedy: "Make room: building all chapters takes more than half a GB.")
    }
    return Diagnosis("disk", .ok, "\(freeDiskBytes / 1_000_000_000) GB are free.")
  }

  private var folder: Diagnosis {
    guard isWritable else {
      return Diagnosis(
        "folder", .error, "\(root.path) cannot be written, and grading has to build there.",
        remedy: "Copy the workbook to a folder of your own, and type the command in the copy.")
    }
    let cloud = ["Desktop", "Documents", "Library/Mobile Documents"]
    let isInCloud =
      isMac && cloud.contains { root.path.hasPrefix(home.appendingPathComponent($0).path + "/") }
    guard isInCloud else { return Diagnosis("folder", .ok, root.path) }
    return Diagnosis(
      "folder", .warning, "\(root.path) may be kept in iCloud.",
      remedy: "macOS may then refuse to sign what is built there. If a build fails with the words "
        + "“detritus not allowed”, move the folder out of Desktop and Documents.")
  }

  private var network: Diagnosis {
    guard let networkProblem else {
      return Diagnosis("network", .ok, "Programs reach each other at 127.0.0.1.")
    }
    return Diagnosis(
      "network", .warning, "No program reaches another one at 127.0.0.1. \(networkProblem)",
      remedy: "`check` works without. `cluster` and `finale` do not: look whether a firewall or a "
        + "sandbox forbids it.")
  }
}
