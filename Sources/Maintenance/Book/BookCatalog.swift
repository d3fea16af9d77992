internal import Curriculum
internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

/// Assembles the DocC catalog from the workbook's Markdown pages and figures.
struct BookCatalog {
  /// Each chapter's interactive run: what it shows, and its options for `simulate`.
  static let runs: [Int: (summary: String, options: String)] = [
    3: ("an election after the leader crashes", "--faults leader-killed"),
    4: ("an isolated leader that rejoins", "--faults isolated-leader"),
    5: ("a power failure", "--faults power-failure --seed 31"),
    6: ("a history that isn't linearizable", "--seed 2"),
    7: ("a retry after a lost response", "--faults lost-response"),
    8: ("a read at a deposed leader", "--faults old-leader"),
    9: ("a follower that catches up from a snapshot", "--faults follower-offline"),
    10: ("the replacement of every server", "--faults replaced --servers 6"),
  ]
  static let tourPath: String = "Chapters/00-Introduction/tour.html"
  /// The guides that follow Setup in the sidebar.
  private static let guides: [String] = [
    "Summary", "Assumptions", "Testing", "Asyncio", "Debugging", "Tolerances", "Clusters",
    "Redis", "Deployment", "Updating", "Glossary",
  ]

  let context: CommandContext
  let basePath: String
  let cloneURL: CloneURL?

  func files() throws -> [String: String] {
    var chapters = [try page("Chapters/00-Introduction/README.md", named: "Introduction")]
    var hints: [BookPage] = []
    for chapter in Curriculum.chapters {
      let name: String = chapter.folder.pageName
      var text = try page("Chapters/\(chapter.folder)/README.md", named: name)
      var hintPage: BookPage = try page(
        "Chapters/\(chapter.folder)/Hints.md", named: "\(name)-Hints")
      try text.linkSteps(to: hintPage)
      try text.inlineExamples { try context.read($0) }
      text.tabulateTimelines()
      hintPage.concealHints()
      if let link = runLink(for: chapter) {
        let invitation = "**In your browser:** watch the reference solution handle \(link)."
        try text.insert(invitation, below: "## Watch it run")
      }
      chapters[chapters.count - 1].text += "\n**Next:** <doc:\(name)>\n"
      chapters.append(text)
      hints.append(hintPage)
    }
    var setup: BookPage = try page("Chapters/Setup.md", named: "Setup")
    try setup.explainCloning(from: cloneURL)
    let guides = try [setup] + Self.guides.map(guide(named:))
    let home = try homePage(topics: ["Chapters": chapters, "Guides": guides, "Hints": hints])
    let pages = [home] + chapters + hints + guides
    var files: [String: String] = [:]
    for page in pages { files["\(page.name).md"] = try page.translated(among: pages, url: url) }
    for chapter in chapters {
      let figures = context.url(chapter.path).deletingLastPathComponent().appending(path: "figures")
      files.merge(try Site(contentsOf: figures).filter { $0.key.hasSuffix(".svg") }) { $1 }
    }
    return files
  }

  /// Returns the README, with links to the runs and the API, and the outline of the sidebar.
  private func homePage(topics: KeyValuePairs<String, [BookPage]>) throws -> BookPage {
    var home = try page("README.md", named: "Workbook")
    try home.explainCloning(from: cloneURL)
    var lines = ["## Interactive runs\n", "These pages need nothing but your browser.\n"]
    lines += Curriculum.chapters.compactMap { chapter in
      runLink(for: chapter).map { "- Chapter \(chapter.number) shows \($0)." }
    }
    let modules = SiteBuilder.modules.map { "[`\($0)`](/documentation/\($0.lowercased()))" }
    lines += ["\n## API reference\n", "Your code imports \(modules.joined(separator: " and "))."]
    lines += ["\n## Topics"]
    for (title, pages) in topics {
      lines += ["\n### \(title)\n"] + pages.map { "- <doc:\($0.name)>" }
    }
    home.text += "\n" + lines.joined(separator: "\n") + "\n\n"
    home.text += try context.read("Sources/Maintenance/Book/Resources/book-directives.txt")
    return home
  }

  /// Returns the sidebar's entries with the steps, sections and terms, where the filter looks.
  func addingChildren(to entries: [[String: Any]]) throws -> [[String: Any]] {
    try entries.map { entry in
      guard let path = entry["path"] as? String else { return entry }
      return Self.entry(entry, at: path, with: try headings(ofPageAt: path))
    }
  }

  private static func entry(
    _ entry: [String: Any], at path: String, with headings: [BookPage.Heading]
  ) -> [String: Any] {
    guard !headings.isEmpty else { return entry }
    var parent: [String: Any] = entry
    parent["children"] = headings.map { heading in
      let link = ["title": heading.title, "type": "article", "path": path + heading.fragment]
      return Self.entry(link, at: path, with: heading.subheadings)
    }
    return parent
  }

  private func headings(ofPageAt path: String) throws -> [BookPage.Heading] {
    let name: Substring = path.trimmingPrefix("/documentation/workbook/")
    if let title = (["Setup"] + Self.guides).first(where: { $0.lowercased() == name }) {
      let outline: [BookPage.Heading] = try guide(named: title).outline
      // The glossary's main headings are only letters.
      return title == "Glossary" ? outline.flatMap(\.subheadings) : outline
    }
    let folders: [String] = ["00-Introduction"] + Curriculum.chapters.map(\.folder)
    guard let folder = folders.first(where: { $0.pageName.lowercased() == name }) else { return [] }
    return try page("Chapters/\(folder)/README.md", named: "").outline
  }

  /// Fills in the links to the book in a chapter's run or, if `chapter` is nil, in the tour.
  func linking(_ html: String, backTo chapter: Int?) throws -> String {
    let folder: String = chapter.map { Curriculum.chapters[$0 - 1].folder } ?? "00-Introduction"
    let (nav, start) = (#"<nav id="site"></nav>"#, #"href="../01-Tasks/README.md""#)
    let markers: [String] = chapter == nil ? [nav, start] : [nav]
    if let marker = markers.first(where: { html.ranges(of: $0).count != 1 }) {
      throw WorkbookError("\(folder): The site needs \(marker) exactly once in the HTML page.")
    }
    let label: Substring = try context.read("Chapters/\(folder)/README.md").dropFirst(2)
      .prefix { $0 != "\n" }.replacing("&", with: "&amp;").replacing("<", with: "&lt;")
    let book: String = "\(basePath)/documentation/workbook"
    let link: String = #"<a href="\#(book)/\#(folder.pageName.lowercased())/">← \#(label)</a>"#
    return html.replacing(nav, with: #"<nav id="site">\#(link)</nav>"#)
      .replacing(start, with: #"href="\#(book)/tasks/""#)
  }

  private func url(of path: String) -> String? {
    if path == Self.tourPath { return "\(basePath)/tour.html" }
    return context.fileExists(path) ? cloneURL?.files.map { "\($0)/\(path)" } : nil
  }

  private func runLink(for chapter: Chapter) -> String? {
    Self.runs[chapter.number].map { "[\($0.summary)](\(basePath)/runs/\(chapter.number).html)" }
  }

  private func guide(named name: String) throws -> BookPage {
    var guide: BookPage = try page("Chapters/\(name).md", named: name)
    if name == "Glossary" { guide.promoteTerms() }
    return guide
  }

  private func page(_ path: String, named name: String) throws -> BookPage {
    BookPage(path: path, name: name, text: try context.read(path))
  }
}

extension String {
  /// The name of the page for a folder in `Chapters`, such as "Tasks" for "01-Tasks".
  fileprivate var pageName: String { String(dropFirst(3)) }
}
