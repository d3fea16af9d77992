internal import Foundation
internal import Platform

/// Wrappers for nonblocking socket calls that hide the differences between platforms.
enum Socket {
  #if canImport(Glibc)
    static let streamType = Int32(SOCK_STREAM.rawValue)
  #else
    static let streamType = SOCK_STREAM
  #endif

  /// Makes a descriptor nonblocking and close-on-exec.
  static func configure(_ descriptor: Int32) {
    _ = fcntl(descriptor, F_SETFL, fcntl(descriptor, F_GETFL) | O_NONBLOCK)
    _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
  }

  /// Creates a socket and calls `setUp` to bind or connect it. Closes the socket if that fails.
  private static func make(
    for address: SocketAddress.Resolved, _ operation: String,
    setUp: (Int32, UnsafePointer<sockaddr>, socklen_t) -> Bool
  ) throws(SystemError) -> Int32 {
    let descriptor = socket(address.family, streamType, 0)
    guard descriptor >= 0 else { throw .last("creating a socket") }
    configure(descriptor)
    let isSetUp = address.bytes.withUnsafeBytes {
      setUp(descriptor, $0.baseAddress!.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
    }
    guard isSetUp else {
      let error = SystemError.last(operation)
      close(descriptor)
      throw error
    }
    return descriptor
  }

  static func setOption(_ descriptor: Int32, _ level: Int32, _ option: Int32, to value: Int = 1) {
    var value: Int32 = Int32(clamping: value)
    setsockopt(descriptor, level, option, &value, socklen_t(MemoryLayout<Int32>.size))
  }

  /// Makes the system end the connection if the other machine acknowledges nothing for `seconds`.
  ///
  /// One option covers data in flight, and keepalive probes cover an idle connection.
  static func limitSilence(_ descriptor: Int32, seconds: Int) {
    let tcp: Int32 = Int32(IPPROTO_TCP)
    #if canImport(Darwin)
      setOption(descriptor, tcp, TCP_RXT_CONNDROPTIME, to: seconds)
      setOption(descriptor, tcp, TCP_KEEPALIVE, to: 1)
    #else
      setOption(descriptor, tcp, TCP_USER_TIMEOUT, to: seconds * 1_000)
      setOption(descriptor, tcp, TCP_KEEPIDLE, to: 1)
    #endif
    setOption(descriptor, tcp, TCP_KEEPINTVL, to: 1)
    setOption(descriptor, tcp, TCP_KEEPCNT, to: min(seconds, 127))
    setOption(descriptor, SOL_SOCKET, SO_KEEPALIVE)
  }

  /// Returns how many of the bytes written to a socket the other machine has yet to acknowledge.
  static func unacknowledgedByteCount(of descriptor: Int32) -> Int {
    var count: Int32 = 0
    #if canImport(Darwin)
      var length: socklen_t = socklen_t(MemoryLayout<Int32>.size)
      let status: Int32 = getsockopt(descriptor, SOL_SOCKET, SO_NWRITE, &count, &length)
    #else
      // This is the same request as SIOCOUTQ, which Swift doesn't import.
      let status: Int32 = ioctl(descriptor, UInt(TIOCOUTQ), &count)
    #endif
    return status == 0 ? Int(count) : 0
  }

  /// Sends small writes immediately, since the event loop already batches them.
  static func disableNagle(_ descriptor: Int32) {
    setOption(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY)
  }

  static func makeListener(address: SocketAddress) throws(SystemError) -> (Int32, port: Int) {
    let resolved = try address.resolved(allowingDNS: true)
    let descriptor = try make(for: resolved, "listening on \(address)") { descriptor, name, size in
      setOption(descriptor, SOL_SOCKET, SO_REUSEADDR)
      return bind(descriptor, name, size) == 0 && listen(descriptor, 1024) == 0
    }
    return (descriptor, port(of: descriptor))
  }

  private static func port(of descriptor: Int32) -> Int {
    var storage = sockaddr_storage()
    var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
    return withUnsafeMutableBytes(of: &storage) { bytes in
      let start = bytes.baseAddress!.assumingMemoryBound(to: sockaddr.self)
      guard getsockname(descriptor, start, &length) == 0 else { return 0 }
      // In both IPv4 and IPv6 addresses, the port is at byte offset 2.
      return Int(bytes[2]) << 8 | Int(bytes[3])
    }
  }

  /// Starts connecting. The outcome is known once the socket becomes writable.
  static func startConnecting(to address: SocketAddress.Resolved) throws(SystemError) -> Int32 {
    try make(for: address, "connecting") { descriptor, name, size in
      connect(descriptor, name, size) == 0 || errno == EINPROGRESS || errno == EINTR
    }
  }

  /// Returns the error from a connection attempt, or nil if it succeeded.
  static func connectError(of descriptor: Int32) -> SystemError? {
    var code: Int32 = 0
    var length = socklen_t(MemoryLayout<Int32>.size)
    guard getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &code, &length) == 0 else {
      return .last("connecting")
    }
    return code == 0 ? nil : SystemError("connecting", code: code)
  }

  /// Performs a read, write, or accept, retrying if a signal interrupts it.
  ///
  /// - Returns: The call's result, or nil if it would block.
  static func performIO(_ operation: String, _ call: () -> Int) throws(SystemError) -> Int? {
    while true {
      let result = call()
      if result >= 0 { return result }
      switch errno {
      case EINTR: continue
      case EAGAIN, ECONNABORTED: return nil
      default: throw .last(operation)
      }
    }
  }

  /// Writes as many bytes as the socket accepts, beginning at `start`, and returns the count.
  static func write(
    _ bytes: [UInt8], from start: Int, to descriptor: Int32
  ) throws(SystemError) -> Int? {
    try performIO("writing") {
      bytes.withUnsafeBytes {
        Foundation.write(descriptor, $0.baseAddress! + start, $0.count - start)
      }
    }
  }
}
