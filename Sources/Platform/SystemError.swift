internal import Foundation

/// What the operating system would not do, in a sentence for a person.
public struct SystemError: Error, Hashable, Sendable, CustomStringConvertible {
  /// What was asked for: "writing node-1/log".
  public let operation: String
  public let code: Int32

  public init(_ attempt: String, code: Int32) {
    self.operation = attempt
    self.code = code
  }

  /// The error of the system call that has just failed.
  package static func last(_ attempt: String) -> SystemError { SystemError(attempt, code: errno) }

  public var isAddressInUse: Bool { code == EADDRINUSE }
  /// Whether the other machine answers, and no program there takes connections.
  public var isConnectionRefused: Bool { code == ECONNREFUSED }

  public var description: String {
    switch code {
    case ENOSPC, EDQUOT: "There is no room left on the disk (\(operation))."
    case EFBIG: "A file has grown as large as it may (\(operation))."
    case EIO: "The disk reports an error (\(operation))."
    case EACCES, EPERM: "It is not allowed (\(operation))."
    case EADDRINUSE: "Another program uses this port (\(operation))."
    case EMFILE, ENFILE: "Too many files and connections are open (\(operation))."
    default: "\(String(cString: strerror(code))) (\(operation))."
    }
  }
}
