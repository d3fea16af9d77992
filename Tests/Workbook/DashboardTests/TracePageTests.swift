import Foundation
import Raft
import RaftTesting
import Simulator
import Testing
import Tracing

@testable import Dashboard

/// Returns the trace of a run in which a client submits two commands. The network drops,
/// duplicates, and delays messages.
func trace(
  servers: Int = 3, seconds: Int = 1, seed: UInt64 = 1, plan: FaultPlan = .none
) throws -> Trace {
  var options = ClusterOptions()
  options.isTraced = true
  options.conditions = .unreliable
  let outcome = try ClusterRun(
    Array(repeating: ModelNode.self, count: servers), seed: seed, plan: plan,
    duration: .zero, options: options
  ).outcome { cluster in
    await cluster.wait(atMost: .seconds(1)) { $0.liveness.agreement != nil }
    if let leader = cluster.liveness.agreement?.leader {
      _ = await cluster.propose("put color blue", to: leader)
      _ = await cluster.propose("get color", to: leader)
    }
    await cluster.run(for: .seconds(seconds))
  }
  let header = Trace.Header(chapter: 4, servers: servers, seed: seed, scenario: "none")
  return Trace(header: header, events: outcome.events)
}

private func page(of trace: Trace) -> String {
  String(decoding: TracePage(trace: trace).html, as: UTF8.self)
}

@Suite(.concurrent) struct TracePageTests {
  @Test func `a page loads no external resources`() throws {
    // These refer to arrowheads in the page itself.
    let page = try page(of: trace()).replacing(/url\(#(client-)?tip\)/, with: "")
    for word in [
      "http:", "https:", "src=", "@import", "url(", "import(", "fetch(", "XMLHttpRequest",
      "WebSocket", "EventSource", "<link", "<iframe", "<img", "eval(", "innerHTML",
    ] { #expect(!page.contains(word), "\(word)") }
    #expect(page.contains("http-equiv=\"Content-Security-Policy\" content=\"default-src 'none';"))
    // The only links lead into the page itself, and from the tour to chapter 1.
    #expect(page.components(separatedBy: "href=").count == 3)
    #expect(page.matches(of: /href="(.*?)"/).map(\.1) == ["#", "../01-Tasks/README.md"])
  }

  @Test func `a page is complete and has no placeholders left`() throws {
    let page = try page(of: trace())
    #expect(page.hasPrefix("<!doctype html>"))
    #expect(page.hasSuffix("</html>\n"))
    for name in ["style", "tour", "script", "trace"] { #expect(!page.contains("{{\(name)}}")) }
    #expect(page.components(separatedBy: "</script>").count == 3)
    #expect(page.components(separatedBy: "</style>").count == 2)
  }

  @Test func `the trace can be extracted from the page`() throws {
    let trace = try trace()
    #expect(try embeddedTrace(in: page(of: trace)) == trace)
  }

  @Test func `a command can't inject a script`() throws {
    var trace = try trace()
    var event = Trace.Event(time: 0, .submitted, 1)
    event.command = "</script><script>alert(1)//<!--"
    trace.events.append(event)
    let page = page(of: trace)
    #expect(!page.contains("<script>alert"))
    #expect(page.components(separatedBy: "</script>").count == 3)
    #expect(try embeddedTrace(in: page) == trace)
  }

  @Test func `a page with 50,000 events is smaller than 10 MB`() throws {
    var trace = try trace(servers: 5, seconds: 100)
    #expect(trace.events.count > 50_000)
    trace.events = Array(trace.events.prefix(50_000))
    #expect(TracePage(trace: trace).html.count < 10_000_000)
  }

  private func embeddedTrace(in page: String) throws -> Trace {
    let openingTag = "<script type=\"application/json\" id=\"trace\">"
    let rest = try #require(page.components(separatedBy: openingTag).last)
    return try Trace(jsonLines: Data(rest.components(separatedBy: "</script>")[0].utf8))
  }
}
