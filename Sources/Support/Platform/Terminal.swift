internal import Foundation

/// A standard output stream, which may or may not be connected to a terminal.
public enum Terminal: Int32, Sendable {
  case standardOutput = 1
  case standardError = 2

  /// Whether the stream is a terminal rather than a file or a pipe.
  public var isInteractive: Bool { isatty(rawValue) == 1 }

  /// The number of columns, or nil if it's unknown or the stream isn't a terminal.
  public var width: Int? { size.flatMap { $0.ws_col > 0 ? Int($0.ws_col) : nil } }

  /// The number of rows, or nil if it's unknown or the stream isn't a terminal.
  public var height: Int? { size.flatMap { $0.ws_row > 0 ? Int($0.ws_row) : nil } }

  private var size: winsize? {
    var size = winsize()
    return ioctl(rawValue, UInt(TIOCGWINSZ), &size) == 0 ? size : nil
  }

  /// Writes all of `text` immediately, without buffering.
  ///
  /// If the reader has gone away, as with `| head`, the rest is silently dropped.
  public func write(_ text: String) {
    var bytes = Array(text.utf8)[...]
    while !bytes.isEmpty {
      let count = bytes.withUnsafeBytes { Foundation.write(rawValue, $0.baseAddress, $0.count) }
      if count < 0, errno == EINTR || errno == EAGAIN { continue }
      guard count > 0 else { return }
      bytes = bytes.dropFirst(count)
    }
  }
}
