internal import Foundation
public import Platform

/// A host and port, such as "127.0.0.1:7101" or "[::1]:7101".
public struct SocketAddress: Hashable, Sendable, CustomStringConvertible {
  /// An IP address or a host name.
  public let host: String
  public var port: Int

  /// Parses "host:port", or returns nil if the string isn't a valid address.
  public init?(_ text: String) {
    guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[text.index(after: colon)...])
    else { return nil }
    var host = String(text[..<colon])
    if host.hasPrefix("["), host.hasSuffix("]") {
      host = String(host.dropFirst().dropLast())
    } else if host.contains(":") {
      return nil
    }
    let hasValidCharacters = host.allSatisfy {
      $0.isASCII && ($0.isLetter || $0.isNumber || "-.:_".contains($0))
    }
    guard !host.isEmpty, host.utf8.count <= 253, hasValidCharacters else { return nil }
    self.host = host == "localhost" ? "127.0.0.1" : host
    self.port = Int(port)
  }

  /// Whether the host is ::1 or in 127.0.0.0/8. False for host names, which can resolve anywhere.
  public var isLoopback: Bool {
    let parts = host.split(separator: ".", omittingEmptySubsequences: false)
    return host == "::1"
      || (parts.count == 4 && parts[0] == "127" && parts.allSatisfy { UInt8($0) != nil })
  }

  /// Whether the host is an IP address instead of a name.
  public var isNumeric: Bool { (try? resolved(allowingDNS: false)) != nil }

  public var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }

  /// Returns the address in the form that socket calls need.
  ///
  /// - Parameter allowingDNS: Whether to look up a host name, which can block for a long time.
  func resolved(allowingDNS: Bool) throws(SystemError) -> Resolved {
    var hints = addrinfo()
    hints.ai_socktype = Socket.streamType
    hints.ai_flags = allowingDNS ? 0 : AI_NUMERICHOST
    var list: UnsafeMutablePointer<addrinfo>?
    let status: Int32 = getaddrinfo(host, "\(port)", &hints, &list)
    guard status == 0, let first = list else {
      throw SystemError("resolving \(host)", code: status == EAI_AGAIN ? EAGAIN : EADDRNOTAVAIL)
    }
    defer { freeaddrinfo(list) }
    let bytes = UnsafeRawBufferPointer(
      start: first.pointee.ai_addr, count: Int(first.pointee.ai_addrlen))
    return Resolved(family: first.pointee.ai_family, bytes: Array(bytes))
  }

  /// Returns where to listen in order to stay reachable if the host's name gets a new IP address.
  ///
  /// That's every interface, unless the host is an IP address or a name for a loopback address.
  public func followingAddressChanges() throws(SystemError) -> SocketAddress {
    guard !isNumeric else { return self }
    let current: Resolved = try resolved(allowingDNS: true)
    guard !current.isLoopback else { return self }
    return SocketAddress("\(current.family == AF_INET6 ? "[::]" : "0.0.0.0"):\(port)") ?? self
  }

  struct Resolved: Sendable {
    let family: Int32
    let bytes: [UInt8]

    /// The IP address starts at byte 4 for IPv4, and at byte 8 for IPv6.
    var isLoopback: Bool {
      family == AF_INET ? bytes[4] == 127 : bytes[8..<23].allSatisfy { $0 == 0 } && bytes[23] == 1
    }
  }
}
