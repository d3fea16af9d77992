internal import CLI
internal import Platform

/// The address of the repository that the site's readers clone.
struct CloneURL {
  let address: String
  /// The folder that `git clone` creates.
  let folder: Substring
  /// The URL for browsing the files, or nil if the address isn't in the style of GitHub's.
  let files: String?

  /// - Throws: `UsageError` unless the text is an HTTPS or SSH address that needs no escaping.
  init(_ text: String) throws {
    let https: String = text.replacing(#/^(?:ssh://(?:git@)?([^:/]+)(?::\d+)?/|git@([^:/]+):)/#) {
      "https://\($0.1 ?? $0.2 ?? "")/"
    }
    // The address is published as a link and a shell command, so it can't have credentials either.
    let syntax: Regex<(Substring, Substring, Substring)> =
      #/(https://\w[\w.-]*(?::\d+)?(?:/[\w~][\w.-]*)*/(\w[\w.-]*?))(?:\.git)?/?/#
    guard text.allSatisfy(\.isASCII), let match = https.wholeMatch(of: syntax) else {
      throw UsageError("--clone-url must have the form https://HOST/PATH or git@HOST:PATH.")
    }
    (address, folder) = (text, match.2)
    files = match.1.wholeMatch(of: #/https://(?!bitbucket\.org|ssh\.)[^/]+/\w[^/]*/[^/]+/#)
      .map { "\($0.0)/blob/HEAD" }
  }
}

extension BookPage {
  /// Links "Clone this repository" to the address, and adds the commands to the next `sh` block.
  ///
  /// A website isn't a repository, so the words change even if there's no address.
  mutating func explainCloning(from url: CloneURL?) throws {
    let words: String = "Clone the workbook's repository"
    guard let range = text.firstRange(of: /Clone\s+this\s+repository/) else {
      if url == nil { return }
      throw WorkbookError("\(path): The site needs the words 'Clone this repository'.")
    }
    guard let url else { return text.replaceSubrange(range, with: words) }
    let opening: String = "\n```sh\ngit clone \(url.address)\ncd \(url.folder)\n"
    let boundary: Regex<Substring> = /\n```sh\n|\n\d\.\s|\n#|\z/
    let rest: Substring = text[range.upperBound...].replacing(boundary, maxReplacements: 1) {
      if $0.0 == "\n```sh\n" { return opening }
      // The list item or section ends without a block. Indenting keeps a new one inside the item.
      return "\(opening)```".replacing("\n", with: "\n   ") + $0.0
    }
    let link: String = url.address.hasPrefix("https:") ? "[\(words)](\(url.address))" : words
    text = "\(text[..<range.lowerBound])\(link)\(rest)"
  }
}
