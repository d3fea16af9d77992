internal import CLI
internal import Platform

/// The web address of the repository that the site's readers clone.
struct CloneURL {
  let address: String
  /// The folder that `git clone` creates.
  let folder: Substring

  /// - Throws: `UsageError` unless the text is an HTTPS address that needs no escaping.
  init(_ text: String) throws {
    // The address is published as a link and a shell command, so it can't have a password either.
    let syntax: Regex<(Substring, Substring)> =
      #/https://\w[\w.-]*(?::\d+)?(?:/[\w~][\w.-]*)*/(\w[\w.-]*?)(?:\.git)?/?/#
    guard text.allSatisfy(\.isASCII), let match = text.wholeMatch(of: syntax) else {
      throw UsageError("--clone-url must have the form https://HOST/OWNER/REPOSITORY.")
    }
    address = text
    folder = match.1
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
    text = "\(text[..<range.lowerBound])[\(words)](\(url.address))\(rest)"
  }
}
