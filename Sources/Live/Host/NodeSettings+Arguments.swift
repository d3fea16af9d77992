internal import Foundation
public import Lab
internal import Platform
internal import Raft

extension NodeSettings {
  /// Reads what stands behind `runner node CHAPTER`, `--subject` left out.
  ///
  ///     --id 1 --data DIR --peers 1=HOST:PORT/HOST:PORT,2=… --client HOST:PORT
  ///     [--founders 1,2,3]
  ///     [--election-timeout 300-600] [--heartbeat 75] [--open] [--tell] [--faults]
  ///     [--power-cuts]
  ///     [--trace FILE [--trace-start NANOSECONDS]]
  ///
  /// - Throws: where a word is missing, unknown, or not what it should be.
  public init(arguments: [String]) throws(Trouble) {
    var values: [String: String] = [:]
    var flags: Set<String> = []
    var rest = arguments[...]
    while let word = rest.popFirst() {
      switch word {
      case "--open", "--tell", "--faults", "--power-cuts": flags.insert(word)
      case "--id", "--data", "--peers", "--client", "--founders", "--election-timeout",
        "--heartbeat", "--trace", "--trace-start":
        guard let value = rest.popFirst() else { throw Trouble("\(word) lacks its value.") }
        values[word] = value
      default: throw Trouble("\(word) is not known here.")
      }
    }
    func value(_ name: String) throws(Trouble) -> String {
      guard let value = values[name] else { throw Trouble("\(name) is missing.") }
      return value
    }
    guard let number = Int(try value("--id")), (1...Self.mostOfServers).contains(number) else {
      throw Trouble("--id is a server's number, from 1 to \(Self.mostOfServers).")
    }
    let servers = try Self.servers(value("--peers"))
    guard servers[ServerID(number)] != nil else {
      throw Trouble("--peers names all servers, this one (\(number)) included.")
    }
    self.init(
      id: ServerID(number), servers: servers,
      client: try Self.address(value("--client"), "--client"),
      folder: URL(fileURLWithPath: try value("--data")))
    if let text = values["--founders"] { founders = try Self.founders(text, among: servers) }
    if let text = values["--election-timeout"] { electionTimeout = try Self.range(text) }
    if let text = values["--heartbeat"] { heartbeatInterval = try Self.milliseconds(text) }
    trace = try Self.trace(values)
    isOpen = flags.contains("--open")
    tellsRoles = flags.contains("--tell")
    takesFaults = flags.contains("--faults")
    losesPower = flags.contains("--power-cuts")
    try checkReach()
  }

  private static func trace(
    _ values: [String: String]
  ) throws(Trouble) -> (file: URL, start: Int64?)? {
    let text = values["--trace-start"]
    guard let file = values["--trace"] else {
      if text != nil { throw Trouble("--trace-start is for --trace.") }
      return nil
    }
    guard let text else { return (URL(fileURLWithPath: file), nil) }
    guard let start = Int64(text), start >= 0 else {
      throw Trouble("--trace-start: \(text) is no number of nanoseconds.")
    }
    return (URL(fileURLWithPath: file), start)
  }

  private static let mostOfServers = 99

  private static func founders(
    _ text: String, among servers: [ServerID: Addresses]
  ) throws(Trouble) -> [ServerID] {
    let numbers = text.split(separator: ",", omittingEmptySubsequences: false).map { Int($0) }
    let founders = numbers.compactMap { $0.map { ServerID($0) } }
    guard founders.count == numbers.count, founders.allSatisfy({ servers[$0] != nil }),
      Set(founders).count == founders.count
    else {
      throw Trouble(
        "--founders names some of the servers in --peers, like 1,2,3, and not \(text).")
    }
    return founders.sorted()
  }

  /// Without `--open`, a node listens on this machine alone, and connects to this machine alone.
  private func checkReach() throws(Trouble) {
    guard !isOpen, let address = addresses.first(where: { !$0.isLoopback }) else { return }
    throw Trouble(
      "\(address) is not of this machine alone (127.0.0.1). Every program that reaches it can "
        + "read and write everything: there are no passwords. If you want that, add --open.")
  }

  private var addresses: [SocketAddress] {
    [client] + servers.sorted { $0.key < $1.key }.map(\.value.peer)
  }

  /// The warning for a person who opens a node to other machines; nil where it is not open.
  public var warning: String? {
    guard isOpen, addresses.contains(where: { !$0.isLoopback }) else { return nil }
    return "\(id) is open to other machines: every program that reaches \(client) "
      + "can read and write everything, and there are no passwords."
  }

  private static func servers(
    _ text: String
  ) throws(Trouble) -> [ServerID: Addresses] {
    var servers: [ServerID: Addresses] = [:]
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      let pair = part.split(separator: "=", maxSplits: 1)
      guard pair.count == 2, let number = Int(pair[0]), (1...mostOfServers).contains(number) else {
        throw Trouble("--peers is like 1=127.0.0.1:7101/127.0.0.1:8101,2=…, not \(part).")
      }
      guard servers[ServerID(number)] == nil else {
        throw Trouble("--peers names server \(number) twice.")
      }
      let both = pair[1].split(separator: "/", maxSplits: 1)
      let peer = try address(String(both.first ?? ""), "--peers")
      guard peer.port != 0 else {
        throw Trouble("Server \(number) needs a port that the others know, and not 0.")
      }
      let client = both.count == 2 ? try address(String(both[1]), "--peers") : nil
      servers[ServerID(number)] = Addresses(peer: peer, client: client)
    }
    return servers
  }

  private static func address(
    _ text: String, _ name: String
  ) throws(Trouble) -> SocketAddress {
    guard let address = SocketAddress(text) else {
      throw Trouble("\(name): \(text) is no address like 127.0.0.1:7101.")
    }
    return address
  }

  private static func milliseconds(_ text: some StringProtocol) throws(Trouble) -> Int {
    guard let number = Int(text), (1...600_000).contains(number) else {
      throw Trouble("\(text) is no number of milliseconds from 1 to 600000.")
    }
    return number
  }

  private static func range(_ text: String) throws(Trouble) -> ClosedRange<Int> {
    let parts = text.split(separator: "-")
    guard parts.count == 2 else {
      throw Trouble("--election-timeout is like 300-600, in milliseconds, not \(text).")
    }
    let (low, high) = (try milliseconds(parts[0]), try milliseconds(parts[1]))
    guard low <= high else {
      throw Trouble("--election-timeout: \(low) is more than \(high).")
    }
    return low...high
  }
}
