internal import Foundation

#if canImport(Darwin)
  internal import Darwin
#endif

extension ChildRegistry {
  /// Kills a process and everything that it has started, however deep.
  ///
  /// A build starts compilers in process groups of their own, so that no single signal reaches
  /// them.
  /// Every process is stopped before the first is killed: a stopped process starts no others that
  /// this would miss.
  static func killTree(of root: Int32) {
    var stopped: Set<Int32> = []
    var fresh: Set<Int32> = [root]
    while !fresh.isEmpty {
      for process in fresh { kill(process, SIGSTOP) }
      stopped.formUnion(fresh)
      fresh = Set(stopped.flatMap(children)).subtracting(stopped)
    }
    for process in stopped { kill(process, SIGKILL) }
  }

  #if os(Linux)
    /// Linux lists the children of each thread of a process.
    private static func children(of process: Int32) -> [Int32] {
      let tasks = "/proc/\(process)/task"
      let threads = (try? FileManager.default.contentsOfDirectory(atPath: tasks)) ?? []
      return threads.flatMap { thread -> [Int32] in
        let list = try? String(contentsOfFile: "\(tasks)/\(thread)/children", encoding: .utf8)
        return (list ?? "").split(separator: " ").compactMap { Int32($0) }
      }
    }
  #else
    private static func children(of process: Int32) -> [Int32] {
      var list = [pid_t](repeating: 0, count: 1024)
      let bytes = Int32(list.count * MemoryLayout<pid_t>.size)
      let count = proc_listchildpids(process, &list, bytes)
      return list.prefix(max(0, Int(count))).filter { $0 > 0 }
    }
  #endif
}
