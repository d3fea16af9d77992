internal import Foundation

/// What a process writes to, as far as it matters how text is set there.
public enum Terminal: Int32, Sendable {
  case standardOutput = 1
  case standardError = 2

  /// Whether a person may be looking on, rather than a file or another program.
  public var isInteractive: Bool { isatty(rawValue) == 1 }

  /// The columns of the screen, or nil where there is none or it does not tell.
  public var width: Int? { size.flatMap { $0.ws_col > 0 ? Int($0.ws_col) : nil } }

  /// The rows of the screen, or nil where there is none or it does not tell.
  public var height: Int? { size.flatMap { $0.ws_row > 0 ? Int($0.ws_row) : nil } }

  private var size: winsize? {
    var size = winsize()
    return ioctl(rawValue, UInt(TIOCGWINSZ), &size) == 0 ? size : nil
  }

  /// Writes all of `text` at once, around every buffer.
  ///
  /// Where the reader has gone away (`| head`), the rest is dropped: that is no error.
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
