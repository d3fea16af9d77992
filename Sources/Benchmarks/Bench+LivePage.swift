internal import ClusterTools
internal import Dashboard
internal import Foundation
internal import Grading
internal import Networking
internal import Platform

/// How soon a page shows what has happened.
extension Bench {
  /// The time from the acknowledgement of a write to the moment when a listening page gets a state
  /// that has it.
  func livePageLatency(in fleet: LocalCluster) async throws -> Metric {
    let page = try ClusterSession(cluster: fleet, style: .plain).servePage(port: 0)
    defer { page.stop() }
    let watch = ClusterMonitor(fleet, page: page)
    watch.start()
    defer { watch.stop() }
    let states = try subscribe(to: page.address)
    var times: [Double] = []
    for number in 1...20 {
      try await write("page \(number)", to: fleet)
      let start = MonotonicClock.nanoseconds
      // It stands among what is committed.
      try read(states, until: "\"value\":\"page \(number)\"")
      times.append(Double(MonotonicClock.nanoseconds - start) / 1e6)
      // Servers are looked at in a fixed rhythm. This pause moves the writes to other moments of
      // it.
      try await Task.sleep(for: .milliseconds(37))
    }
    times.sort()
    return Metric(
      "delay until the live page shows a write", .milliseconds(times[17], label: "p90"),
      .milliseconds(times[10], label: "median"))
  }

  /// A connection on which the states of a page arrive.
  private func subscribe(to address: String) throws -> LoopbackConnection {
    guard let port = URL(string: address)?.port else {
      throw WorkbookError("\(address) is no address of a page.")
    }
    let deadline = MonotonicClock.nanoseconds + 5_000_000_000
    let connection = try LoopbackConnection(port: port, until: deadline)
    let head = "GET /events HTTP/1.1\r\nHost: 127.0.0.1:\(port)\r\n\r\n"
    try connection.send(Array(head.utf8), until: deadline)
    return connection
  }

  /// Reads until a state says so.
  private func read(_ connection: LoopbackConnection, until part: String) throws {
    var text = ""
    let deadline = MonotonicClock.nanoseconds + 10_000_000_000
    while !text.contains(part) {
      // The part that is looked for may lie across two pieces, and never across two states.
      text = String(text.suffix(1 << 14))
      let bytes = try connection.receive(atMost: 64 << 10, until: deadline)
      guard !bytes.isEmpty else { throw WorkbookError("The page has closed the connection.") }
      text += String(decoding: bytes, as: UTF8.self)
    }
  }
}
