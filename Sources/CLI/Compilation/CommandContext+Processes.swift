package import Foundation
package import Platform
internal import Synchronization

extension ChildProcess {
  /// Runs the program to its end, or to the limit, and hands back what it printed.
  package func output(timeout: Duration? = nil) async throws -> (lines: [String], end: ExitStatus) {
    let lines = Mutex<[String]>([])
    let end = try await run(timeout: timeout) { line in lines.withLock { $0.append(line) } }
    return (lines.withLock { $0 }, end)
  }
}

extension CommandContext {
  /// A program of the PATH, which works in the workbook's folder, or in another.
  package func program(
    _ name: String, _ arguments: [String], in folder: URL? = nil
  ) -> ChildProcess {
    ChildProcess(
      executable: URL(fileURLWithPath: "/usr/bin/env"), arguments: [name] + arguments,
      environment: environment, directory: folder ?? root)
  }

  /// Says where a page is; and opens it, where there is a program that does.
  package func show(_ page: URL, opening: Bool) async {
    let path =
      page.path.hasPrefix(root.path + "/")
      ? String(page.path.dropFirst(root.path.count + 1)) : page.path
    let isOpen = opening && environment["CI"] == nil ? await open(page) : false
    console.write(["", isOpen ? "\(path) is open in your browser." : "Open \(path) in a browser."])
  }

  /// Opens a page, and says whether the desktop has taken it.
  package func open(_ page: URL) async -> Bool {
    #if os(macOS)
      let opener = "open"
    #else
      let opener = "xdg-open"
    #endif
    let child = program(opener, [page.isFileURL ? page.path : page.absoluteString])
    return (try? await child.output(timeout: .seconds(10)))?.end == .exited(0)
  }
}
