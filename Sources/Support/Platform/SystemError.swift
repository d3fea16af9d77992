internal import Foundation

/// A failed system call, with a description suitable for users.
public struct SystemError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The operation that failed, such as "writing node-1/log".
  public let operation: String
  public let code: Int32

  public init(_ operation: String, code: Int32) {
    self.operation = operation
    self.code = code
  }

  /// Returns an error for the system call that just failed, using `errno`.
  package static func last(_ operation: String) -> SystemError {
    SystemError(operation, code: errno)
  }

  public var isAddressInUse: Bool { code == EADDRINUSE }
  /// Whether the other side has closed a connection that was open.
  public var isConnectionReset: Bool { code == ECONNRESET || code == EPIPE }
  /// Whether the remote machine is reachable but nothing is listening on the port.
  public var isConnectionRefused: Bool { code == ECONNREFUSED }

  public var description: String {
    switch code {
    case ENOSPC, EDQUOT: "The disk is full (\(operation))."
    case EFBIG: "The file has reached its size limit (\(operation))."
    case EIO: "The disk reported an I/O error (\(operation))."
    case EACCES, EPERM: "Permission denied (\(operation))."
    case EADDRINUSE: "The port is already in use (\(operation))."
    case EMFILE, ENFILE: "Too many files and connections are open (\(operation))."
    default: "\(String(cString: strerror(code))) (\(operation))."
    }
  }
}
