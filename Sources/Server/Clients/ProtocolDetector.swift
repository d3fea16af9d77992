/// Tells by its first line what a connection speaks.
///
/// No page in a browser may reach a key. Whatever a page has the browser send, it begins with the
/// first line of a request of HTTP, and that ends like " HTTP/1.1"; or, if it is encrypted, with a
/// byte that begins no command. All else is a command of Redis.
struct ProtocolDetector {
  enum ClientProtocol { case http, redis }

  /// What has come, without empty lines at the beginning: these mean nothing in either language.
  private(set) var bytes: [UInt8] = []
  /// How far the end of the line has been looked for.
  private var scanOffset = 0

  /// The longest line that is waited for. What is longer is none of HTTP, and Redis refuses it.
  static let maxLineLength = 64 << 10

  /// Nil as long as it cannot be told.
  mutating func add(_ more: some Collection<UInt8>) -> ClientProtocol? {
    if bytes.isEmpty {
      bytes.append(contentsOf: more.drop { $0 == 10 || $0 == 13 })
    } else {
      bytes.append(contentsOf: more)
    }
    guard let first = bytes.first else { return nil }
    if first == UInt8(ascii: "*") { return .redis }
    if first < 0x20 && first != 9 || first >= 0x7F { return .http }
    guard let end = bytes[scanOffset...].firstIndex(of: 10) else {
      scanOffset = bytes.count
      return bytes.count > Self.maxLineLength ? .redis : nil
    }
    let line = bytes[..<end].last == 13 ? bytes[..<(end - 1)] : bytes[..<end]
    let lastWord = line.split(separator: 0x20).last ?? []
    return lastWord.starts(with: "HTTP/".utf8) ? .http : .redis
  }
}
