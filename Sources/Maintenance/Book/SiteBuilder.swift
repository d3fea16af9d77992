internal import CLI
internal import Feedback
internal import Foundation
internal import Platform

/// Builds the website: DocC renders the book and the API, and `simulate` writes the runs.
struct SiteBuilder {
  /// The modules in the API reference. Each may import those before it.
  static let modules: [String] = ["Raft", "Contracts"]
  private static let indexPath: String = "index/index.json"

  let context: CommandContext
  /// The path that the site is served under, without a trailing slash.
  let basePath: String
  let cloneURL: CloneURL?
  private let scratch: URL = URL.temporaryDirectory.appending(path: "workbook-\(UUID())")
  private var template: URL { scratch.appending(path: "template") }

  func build() async throws -> Site {
    defer { try? FileManager.default.removeItem(at: scratch) }
    let catalog = BookCatalog(context: context, basePath: basePath, cloneURL: cloneURL)
    try catalog.files().write(to: scratch.appending(path: "Workbook.docc"))
    #if os(Linux)
      try await copyTemplate()
    #endif
    var archives = [try await convert("Workbook", ["Workbook.docc"])]
    for module in Self.modules { archives.append(try await reference(for: module)) }
    var site = try merge(archives, catalog: catalog)
    site["tour.html"] = try catalog.linking(context.read(BookCatalog.tourPath), backTo: nil)
    for chapter in BookCatalog.runs.keys.sorted() {
      site["runs/\(chapter).html"] = try await catalog.linking(simulate(chapter), backTo: chapter)
    }
    return site
  }

  /// Makes a copy of DocC's HTML template that belongs to the current user.
  ///
  /// DocC copies the template along with its owner, which fails if root installed the toolchain.
  private func copyTemplate() async throws {
    let standardPath = await context.toolchain.identify()?.prefix.map {
      "\($0.path)/share/docc/render"
    }
    guard let path = context.environment["DOCC_HTML_DIR"] ?? standardPath,
      FileManager.default.fileExists(atPath: path)
    else { return }
    try FileManager.default.copyAsCurrentUser(URL(fileURLWithPath: path).realPath, to: template)
  }

  private func reference(for module: String) async throws -> Site {
    let folder = context.url("Sources/\(module)")
    let sources = TargetFiles(in: folder, path: folder.path).swiftFiles
    let symbols = "\(module).symbols"
    let options = [
      "-emit-module", "-I", ".", "-emit-symbol-graph", "-emit-symbol-graph-dir", symbols,
      "-emit-extension-block-symbols",
    ]
    let flags = SubmissionCompiler.flags(module: module, products: context.products)
    try FileManager.default.createDirectory(
      at: scratch.appending(path: symbols), withIntermediateDirectories: true)
    try await run("swiftc", options + flags + sources, activity: "reading the API of \(module)")
    let imports = Self.modules.prefix { $0 != module }.flatMap {
      ["--dependency", "\($0).doccarchive"]
    }
    let linking = ["--enable-experimental-external-link-support"] + imports
    return try await convert(module, ["--additional-symbol-graph-dir", symbols] + linking)
  }

  private func convert(_ name: String, _ inputs: [String]) async throws -> Site {
    let archive = "\(name).doccarchive"
    var options = ["--output-path", archive]
    // A newer DocC may have new warnings, which mustn't keep a learner from reading the book.
    if context.environment["CI"] != nil { options.append("--warnings-as-errors") }
    options += ["--fallback-display-name", name, "--fallback-bundle-identifier", name]
    if !basePath.isEmpty { options += ["--hosting-base-path", basePath] }
    let lines = try await run("docc", ["convert"] + inputs + options, activity: "rendering \(name)")
    if lines.contains(where: { $0.contains("warning:") }) {
      for line in lines { context.console.writeError(line.escapingControlCharacters) }
    }
    return try Site(contentsOf: scratch.appending(path: archive))
  }

  /// Combines the archives, with the book as the home page and the root of the sidebar.
  ///
  /// `docc merge` would put a landing page of its own above the book.
  private func merge(_ archives: [Site], catalog: BookCatalog) throws -> Site {
    var site = archives.reduce(Site()) { $0.merging($1) { first, _ in first } }
      .filter { $0.key.contains("/") || $0.key == "favicon.svg" }
    let roots = try archives.map { archive in
      let index = try JSONSerialization.jsonObject(with: Data((archive[Self.indexPath] ?? "").utf8))
      let languages = (index as? [String: Any])?["interfaceLanguages"] as? [String: [[String: Any]]]
      guard let root = languages?["swift"]?.first else {
        throw WorkbookError("This version of DocC writes an index that the workbook can't read.")
      }
      return root
    }
    var book = roots[0]
    // DocC's router doesn't know this path, so it leaves the link to the browser.
    let tourURL: String = "\(basePath)/tour.html"
    let tour: [String: Any] = ["title": "Guided tour", "type": "article", "path": tourURL]
    let heading: [String: Any] = ["title": "API reference", "type": "groupMarker"]
    // A node of type "module" would replace the whole sidebar while one of its pages is open.
    let modules = roots.dropFirst().map { $0.merging(["type": "collection"]) { $1 } }
    let pages: [[String: Any]] = book["children"] as? [[String: Any]] ?? []
    book["children"] = try [tour] + catalog.addingChildren(to: pages) + [heading] + modules
    let index = try JSONSerialization.data(
      withJSONObject: ["interfaceLanguages": ["swift": [book]]], options: .sortedKeys)
    site[Self.indexPath] = String(decoding: index, as: UTF8.self)
    let css: String = try resource("book.css")
    let additions: String = "<style>\(css)</style><script>\(try resource("book.js"))</script>"
    for (path, text) in site where path.hasSuffix(".html") {
      site[path] = text.replacingOccurrences(of: "favicon.ico", with: "favicon.svg")
        .replacingOccurrences(of: "</head>", with: additions + "</head>")
    }
    // DocC's quick navigation can't preview a section or open the tour, but the filter finds both.
    site["theme-settings.json"] = try resource("theme-settings.json")
    // Without this file, GitHub Pages skips operators' pages, whose names start with "_".
    site[".nojekyll"] = ""
    site["index.html"] = try resource("book-index.html")
    return site
  }

  private func resource(_ name: String) throws -> String {
    try context.read("Sources/Maintenance/Book/Resources/\(name)")
  }

  /// Returns the page that `simulate` writes for a run of the chapter's reference solution.
  private func simulate(_ chapter: Int) async throws -> String {
    let progress = ProgressIndicator("simulating chapter \(chapter) …", console: context.console)
    defer { progress.end() }
    let page = scratch.appending(path: "\(chapter).html")
    let options = BookCatalog.runs[chapter]?.options.components(separatedBy: " ") ?? []
    let output = Locked("")
    var quiet = context
    quiet.console = .capturing { text in output.withLock { $0 += text } }
    let code = await CommandDispatcher(commands: Subcommand.all, console: quiet.console)
      .run(["simulate", "\(chapter)", "--solution", "--html", page.path] + options) { [quiet] in
        quiet
      }
    guard code == 0 else {
      throw WorkbookError("Can't simulate chapter \(chapter).\n\(output.value)")
    }
    return try String(contentsOf: page, encoding: .utf8)
  }

  /// Runs one of the toolchain's programs in the scratch folder, and returns its output.
  @discardableResult
  private func run(_ tool: String, _ arguments: [String], activity: String) async throws -> [String]
  {
    let progress = ProgressIndicator("\(activity) …", console: context.console)
    defer { progress.end() }
    #if os(macOS)
      // Xcode doesn't put DocC on the PATH.
      let command = tool == "docc" ? ["xcrun", tool] : [tool]
    #else
      let command = [tool]
    #endif
    var context: CommandContext = context
    if FileManager.default.fileExists(atPath: template.path) {
      context.environment["DOCC_HTML_DIR"] = template.path
    }
    let (lines, status) = try await context.toolchain.run(command + arguments, in: scratch)
    guard status != .exited(0) else { return lines }
    let advice = status == .exited(127) ? ["Add your Swift toolchain's usr/bin to the PATH."] : []
    throw WorkbookError(
      (["\(tool) failed while \(activity):"] + lines + advice).joined(separator: "\n"))
  }
}
