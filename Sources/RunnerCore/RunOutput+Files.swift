internal import Foundation
internal import Grading
internal import Tracing

extension RunOutput {
  /// Writes the files that the options name, and hands back the lines to print.
  func writeFiles(_ options: RunOptions, using runner: any ChapterRunner.Type) throws -> [String] {
    switch self {
    case .lines(let lines): return lines
    case .history(let lines, let history):
      if let path = options["html"] { try runner.page(of: history)?.write(toPath: path) }
      return lines
    case .trace(let trace):
      trace.write(options, page: runner.page(of:))
      return []
    case .cluster(let lines, let trace, let clients):
      trace.write(options, page: runner.page(of:))
      if let path = options["history"] { try JSONEncoder().encode(clients).write(toPath: path) }
      return lines
    }
  }
}

extension Trace {
  /// Writes the trace itself, its page and its picture, as far as the options name files for them.
  fileprivate func write(_ options: RunOptions, page: (Trace) -> Data?) {
    if let path = options["trace"] { jsonLines.write(toPath: path) }
    if let path = options["html"] { page(self)?.write(toPath: path) }
    if let path = options["svg"] {
      let millisecond: Int64 = 1_000_000
      let start = options.number("from", default: Int64(0)) * millisecond
      let end = options.number("to", default: Int64(3_600_000)) * millisecond
      let still = SVGDiagram(of: self, between: start...max(start, end))
      Data(still.svg.utf8).write(toPath: path)
    }
  }
}

extension Data {
  /// Ends the process with a sentence, where the file cannot be written.
  fileprivate func write(toPath path: String) {
    do {
      let file = URL(fileURLWithPath: path)
      if path.contains("/\(StepRunner.pagesDirectory)/") {
        // The folder of our own: the first picture makes it.
        try FileManager.default.createDirectory(
          at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
      }
      try write(to: file, options: .atomic)
    } catch {
      fail(
        "\(path) cannot be written: is there such a folder, may you write in it, is the disk "
          + "full?", code: 74)
    }
  }
}
