import Testing

@testable import ClusterTools
@testable import Dashboard

/// Drives a live page by injecting a script and opening the page in a browser. To report what it
/// sees, the script sends `note` commands, which the driver intercepts.
struct LivePageDriver {
  let page: LivePage
  private let notes: AsyncStream<String>
  private let continuation: AsyncStream<String>.Continuation

  private static let scriptHelpers = """

    const send = (line) => fetch("/command", { method: "POST", body: JSON.stringify({ line }),
      headers: { "X-Workbook-Token": token } });
    const note = (text) => send("note " + text);
    window.addEventListener("error", (event) => note("error " + event.message));
    document.addEventListener("securitypolicyviolation", (event) => note("error " + event.blockedURI));
    const press = (key) => document.dispatchEvent(new KeyboardEvent("keydown", { key }));
    const pause = () => new Promise((done) => setTimeout(done, 20));
    async function waitFor(what, condition) {
      for (let tries = 0; tries < 9000; tries += 1) {
        if (condition()) return note("saw " + what);
        await pause();
      }
      note("error: did not see " + what + ": " + document.body.innerText);
    }
    const serversWithRole = (role) => [...document.querySelectorAll("#ring g." + role)]
      .map((group) => Number(group.getAttribute("aria-label").slice(1, 2)));
    const resultContains = (text) => byId("result").textContent.includes(text);

    """

  init(
    _ mode: LivePageMode, _ script: String,
    command: @escaping LivePage.CommandHandler = { _ in
      LivePage.CommandResult(succeeded: true, lines: [])
    }
  ) throws {
    let (notes, continuation) = AsyncStream<String>.makeStream()
    self.notes = notes
    self.continuation = continuation
    let wrappedScript =
      Self.scriptHelpers + "(async () => {\n\(script)\nawait note(\"end\");\n})()"
      + ".catch((error) => note(\"error \" + error).then(() => note(\"end\")));"
    page = try LivePage(
      mode, port: 0, rng: SystemRandomNumberGenerator(), script: wrappedScript
    ) { line in
      guard line.hasPrefix("note ") else { return await command(line) }
      continuation.yield(String(line.dropFirst(5)))
      return LivePage.CommandResult(succeeded: true, lines: [])
    }
  }

  /// Opens the page, waits for the script to finish, and returns its notes.
  func run() async throws -> [String] {
    let browser = Task { [page, continuation] in
      try await Browser.open(page.address)
      continuation.finish()
    }
    var lines: [String] = []
    for await line in notes where line != "end" || !browser.isCancelled {
      if line == "end" { browser.cancel() } else { lines.append(line) }
    }
    return lines
  }
}
