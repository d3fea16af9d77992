internal import Foundation

#if canImport(Darwin)
  internal import Darwin
#endif

/// The properties of a machine that affect benchmark results.
public struct MachineInfo: Hashable, Codable, Sendable, CustomStringConvertible {
  /// The processor's name, or its architecture if the name is unavailable.
  public let processor: String
  public let cores: Int
  /// The physical memory in bytes.
  public let memory: UInt64
  public let system: String

  public init(processor: String, cores: Int, memory: UInt64, system: String) {
    self.processor = processor
    self.cores = cores
    self.memory = memory
    self.system = system
  }

  public static var current: MachineInfo {
    let process = ProcessInfo.processInfo
    #if canImport(Darwin)
      let system = "macOS \(process.operatingSystemVersionString)"
    #else
      let system = process.operatingSystemVersionString
    #endif
    return MachineInfo(
      processor: processorName ?? architecture, cores: usableCores,
      memory: process.physicalMemory, system: system)
  }

  /// The number of cores that this process may run on.
  public static let usableCores: Int = {
    // On Linux, Foundation's count ignores the CPU affinity that `taskset` or a container sets.
    let status = (try? String(contentsOfFile: "/proc/self/status", encoding: .utf8)) ?? ""
    return min(ProcessInfo.processInfo.activeProcessorCount, allowedCores(inStatus: status) ?? .max)
  }()

  /// Counts the cores in the affinity mask of a Linux process's status, if it has one.
  static func allowedCores(inStatus status: String) -> Int? {
    let label = "Cpus_allowed:"
    let line = status.split(separator: "\n").first { $0.hasPrefix(label) } ?? ""
    let digits = line.dropFirst(label.count).compactMap(\.hexDigitValue)
    let count = digits.map(\.nonzeroBitCount).reduce(0, +)
    return count > 0 ? count : nil
  }

  private static var processorName: String? {
    #if canImport(Darwin)
      var size = 0
      guard sysctlbyname("machdep.cpu.brand_string", nil, &size, nil, 0) == 0 else { return nil }
      var bytes = [UInt8](repeating: 0, count: size)
      guard sysctlbyname("machdep.cpu.brand_string", &bytes, &size, nil, 0) == 0 else { return nil }
      return String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
    #else
      // Only some architectures report a model name.
      let lines = (try? String(contentsOfFile: "/proc/cpuinfo", encoding: .utf8)) ?? ""
      return lines.split(separator: "\n").first { $0.hasPrefix("model name") }?
        .split(separator: ":").last.map { $0.trimmed }
    #endif
  }

  private static var architecture: String {
    #if arch(x86_64)
      "x86-64"
    #elseif arch(arm64)
      "arm64"
    #else
      "unknown architecture"
    #endif
  }

  public var description: String {
    let gigabytes = (memory + 500_000_000) / 1_000_000_000
    return "\(processor), \(cores) \(cores == 1 ? "core" : "cores"), \(gigabytes) GB, \(system)"
  }
}
