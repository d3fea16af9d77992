internal import Foundation

#if canImport(Darwin)
  internal import Darwin
#endif

extension ChildRegistry {
  /// Kills a process and all its descendants.
  ///
  /// A build starts compilers in separate process groups, so no single signal reaches them all.
  /// The whole tree is stopped first, so that no process can start a child that would be missed.
  static func killTree(root: Int32) {
    var stopped: Set<Int32> = []
    var discovered: Set<Int32> = [root]
    while !discovered.isEmpty {
      for process in discovered { kill(process, SIGSTOP) }
      stopped.formUnion(discovered)
      discovered = Set(stopped.flatMap(children)).subtracting(stopped)
    }
    for process in stopped { kill(process, SIGKILL) }
  }

  #if os(Linux)
    /// Returns the children of a process, which Linux lists separately for each thread.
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
