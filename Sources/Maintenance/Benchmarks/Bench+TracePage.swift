internal import ClusterTools
internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

extension Bench {
  /// Chromium or Chrome, if either is installed.
  var browser: HeadlessBrowser? { HeadlessBrowser(environment: context.environment) }

  /// Measures the size of a page with 50,000 events, and its load time if a browser is installed.
  func tracePageMetrics() async throws -> [Metric] {
    let html = try await withTemporaryFolder { folder in
      let page = folder.appendingPathComponent("run.html")
      _ = try await timeRunner(chapter: 4, [.events: 50000, .html: page.path])
      return try String(contentsOf: page, encoding: .utf8)
    }
    let size = Metric("page with 50,000 events", .megabytes(html.utf8.count), target: .under(10))
    guard let browser else {
      context.console.writeError("Chromium isn't installed, so the page's load time is skipped.")
      return [size]
    }
    let time = try await loadTime(ofTracePage: html, in: browser)
    return [size, Metric("time to load and render it in a browser", .seconds(time))]
  }

  /// Returns how long the browser takes to load a trace's page and draw it.
  func loadTime(ofTracePage html: String, in browser: HeadlessBrowser) async throws -> Duration {
    // This script runs last, so `performance.now()` is the total time since the page request.
    let script = """
      <script>
      drawPage();
      document.body.append("\\nopened: " + performance.now() + "\\n");
      </script></body>
      """
    let lines = try await withTemporaryFolder { folder in
      let page = folder.appendingPathComponent("run.html")
      try html.replacingOccurrences(of: "</body>", with: script)
        .write(to: page, atomically: true, encoding: .utf8)
      let options = browser.options(profileIn: folder) + ["--dump-dom"]
      return try await run(browser.executable.path, options + [page.absoluteString])
    }
    guard let match = lines.lazy.compactMap({ $0.wholeMatch(of: /opened: ([0-9.]+)/) }).first,
      let milliseconds = Double(match.1)
    else { throw WorkbookError("The browser didn't report the page's load time.") }
    return .milliseconds(milliseconds)
  }
}
