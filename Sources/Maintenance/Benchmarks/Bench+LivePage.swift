internal import ClusterTools
internal import Foundation
internal import Grading
internal import Networking
internal import Platform

extension Bench {
  /// Measures the time from a write's acknowledgment until the live page receives it.
  func livePageLatency(in cluster: LocalCluster) async throws -> Metric {
    let page = try ClusterSession(cluster: cluster, style: .plain).servePage(port: 0)
    defer { page.stop() }
    let monitor = ClusterMonitor(cluster, page: page)
    monitor.start()
    defer { monitor.stop() }
    let stream = try subscribe(to: page.address)
    var latencies: [Double] = []
    for number in 1...20 {
      try await write("page \(number)", to: cluster)
      let start = MonotonicClock.nanoseconds
      // The write appears in the page's store once it's committed.
      try read(stream, until: "\"value\":\"page \(number)\"")
      latencies.append(Double(MonotonicClock.nanoseconds - start) / 1e6)
      // Sleep so that each write lands at a different point in the polling interval.
      try await Task.sleep(for: .milliseconds(37))
    }
    return Metric(
      "delay until the live page shows a write",
      .milliseconds(latencies.sorted()[17], label: "p90"),
      .milliseconds(latencies.median, label: "median"))
  }

  private func subscribe(to address: String) throws -> LoopbackConnection {
    guard let port = URL(string: address)?.port else {
      throw WorkbookError("\(address) isn't a valid page address.")
    }
    let deadline = MonotonicClock.nanoseconds + 5_000_000_000
    let connection = try LoopbackConnection(port: port, deadline: deadline)
    let request = "GET /events HTTP/1.1\r\nHost: 127.0.0.1:\(port)\r\n\r\n"
    try connection.send(Array(request.utf8), until: deadline)
    return connection
  }

  private func read(_ connection: LoopbackConnection, until marker: String) throws {
    var text = ""
    let deadline = MonotonicClock.nanoseconds + 10_000_000_000
    while !text.contains(marker) {
      // Keep the end of the buffer, because the marker can be split across two reads.
      text = String(text.suffix(1 << 14))
      let bytes = try connection.receive(atMost: 64 << 10, until: deadline)
      guard !bytes.isEmpty else { throw WorkbookError("The page closed the connection.") }
      text += String(decoding: bytes, as: UTF8.self)
    }
  }
}
