package import CLI
package import Feedback
internal import Foundation

/// The implementation of `book`, which serves the website or writes it to a folder.
package enum BookCommand {
  package static func run(_ arguments: Arguments, _ context: CommandContext) async throws -> Int32 {
    guard let output = arguments.values["--output"] else {
      return try await serve(arguments, context)
    }
    try arguments.reject("--output", with: "--port", "--no-open")
    guard !output.isEmpty else { throw UsageError("--output needs the name of a folder.") }
    let basePath = try basePath(from: arguments.values["--base-path"] ?? "/")
    let cloneURL: CloneURL? = try arguments.values["--clone-url"].map(CloneURL.init)
    let folder = try SiteFolder(URL(fileURLWithPath: output))
    try folder.write(
      await SiteBuilder(context: context, basePath: basePath, cloneURL: cloneURL).build())
    context.console.write("Wrote the site to \(output). Serve it over HTTP at \(basePath)/.")
    return 0
  }

  /// Returns the path with a leading slash and no trailing one. The root is the empty string.
  static func basePath(from text: String) throws -> String {
    let names = text.split(separator: "/")
    // The path ends up in HTML, JavaScript and Markdown, so allow nothing that needs escaping.
    guard names.allSatisfy({ $0.wholeMatch(of: /(?!\.\.?$)[A-Za-z0-9._-]+/) != nil }) else {
      throw UsageError("--base-path must be a path such as /raft-workbook, not '\(text)'.")
    }
    return names.map { "/\($0)" }.joined()
  }

  private static func serve(_ arguments: Arguments, _ context: CommandContext) async throws -> Int32
  {
    if let option = ["--base-path", "--clone-url"].first(where: arguments.has) {
      throw UsageError("\(option) requires --output.")
    }
    // Bind first, so that a busy port is reported before a long build.
    let server = try SiteServer(port: arguments.integer("--port", in: 0...65_535) ?? 0)
    server.start(
      serving: try await SiteBuilder(context: context, basePath: "", cloneURL: nil).build())
    defer { server.stop() }
    context.console.write(["Read the book at \(server.address)", "Press Ctrl-C to stop."])
    if !arguments.has("--no-open"), context.environment["CI"] == nil,
      let address = URL(string: server.address)
    {
      _ = await context.open(address)
    }
    while true { try await Task.sleep(for: .seconds(3600)) }
  }
}
