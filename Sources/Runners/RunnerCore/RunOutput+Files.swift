internal import Foundation
internal import Grading
internal import Tracing

extension RunOutput {
  /// Writes the files that the options request, and returns the lines to print.
  func writeFiles(_ options: RunOptions, using renderer: (any PageRenderer)?) throws -> [String] {
    switch self {
    case .lines(let lines): return lines
    case .history(let lines, let history):
      if let path = options[.html] { try renderer?.page(of: history).write(toPath: path) }
      return lines
    case .trace(let trace):
      trace.write(options, using: renderer)
      return []
    case .cluster(let lines, let trace, let clients):
      trace.write(options, using: renderer)
      if let path = options[.history] { try JSONEncoder().encode(clients).write(toPath: path) }
      return lines
    }
  }
}

extension Trace {
  fileprivate func write(_ options: RunOptions, using renderer: (any PageRenderer)?) {
    if let path = options[.trace] { jsonLines.write(toPath: path) }
    if let path = options[.html] { renderer?.page(of: self).write(toPath: path) }
    if let path = options[.svg] {
      let millisecond: Int64 = 1_000_000
      let start = options.number(.from, default: Int64(0)) * millisecond
      let end = options.number(.to, default: Int64(3_600_000)) * millisecond
      renderer?.svg(of: self, span: start...max(start, end)).write(toPath: path)
    }
  }
}

extension Data {
  /// Writes the data to a file, or exits with an error message.
  fileprivate func write(toPath path: String) {
    do {
      let file = URL(fileURLWithPath: path)
      if path.contains("/\(StepLauncher.pagesDirectory)/") {
        // Create the workbook's own directory on demand. Any other directory must already exist.
        try FileManager.default.createDirectory(
          at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
      }
      try write(to: file, options: .atomic)
    } catch {
      fail(
        "Can't write \(path). Check that its directory exists and is writable, and that the disk "
          + "isn't full.", code: 74)
    }
  }
}
