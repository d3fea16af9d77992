import Platform
import Testing

@testable import Book
@testable import CLI

/// Tests what the site adds to a page that was written for a clone.
@Suite(.concurrent) struct BookPageTests {
  private func edited(_ text: String, by edit: (inout BookPage) throws -> Void) rethrows -> String {
    var page: BookPage = BookPage(path: "README.md", name: "Page", text: text)
    try edit(&page)
    return page.text
  }

  @Test func `an example follows its paragraph, in both languages`() {
    let text: String = edited("Read [this\none](../Examples/RacyCounter.swift).\nWhy?\n\nMore") {
      $0.inlineExamples { "text of \($0)\n" }
    }
    #expect(text.hasPrefix("Read this\none.\nWhy?\n\n@TabNavigator {\n@Tab(\"Swift\") {\n"))
    #expect(text.contains("```swift\ntext of Chapters/Examples/RacyCounter.swift\n```"))
    #expect(
      text.hasSuffix("```python\ntext of Chapters/Examples/racy_counter.py\n```\n}\n}\n\nMore"))
  }

  @Test func `each hint has a tab, and the first tab has no hint`() {
    let text: String = edited("# T\n\n## 1.1 A\n\n### Look\n\na\n\n### Idea\n\nb\n\n## 1.2 B\n") {
      $0.concealHints()
    }
    #expect(text.hasPrefix("# T\n\n## 1.1 A\n\n@TabNavigator {\n@Tab(\"No hint\")"))
    #expect(text.contains("@Tab(\"Hint 1\") {\n**Look**\n\n\na\n\n}\n"))
    #expect(text.hasSuffix("@Tab(\"Hint 2\") {\n**Idea**\n\n\nb\n\n}\n}\n\n## 1.2 B\n"))
  }

  @Test func `steps are listed, and each ends with a link to its hints`() throws {
    let hints: BookPage = BookPage(path: "Hints.md", name: "H", text: "\n## 1.1 A\n\n## 1.10 B\n")
    let chapter: String =
      "\n## The steps\n\n### 1.1 A\n\n#### Part\n\n### 1.10 B (optional)\n\n## End"
    let text: String = try edited(chapter) { try $0.linkSteps(to: hints) }
    #expect(text.contains("- [1.1 A](#11-a)\n- [1.10 B (optional)](#110-b-optional)\n"))
    #expect(text.contains("#### Part\n\n[Hints for step 1.1](Hints.md#11-a)\n\n### 1.10"))
    #expect(text.hasSuffix("[Hints for step 1.10](Hints.md#110-b)\n\n## End"))
  }

  @Test(arguments: [
    ("  0 s   asks    votes   wins it", "| 0 s | asks | votes | wins it |"),
    ("  1 s           votes", "| 1 s |  | votes |  |"),
    ("  2 s     (no link)", "| 2 s | (no link) ||  |"),
  ])
  func `a timeline becomes a table`(line: String, row: String) {
    let text: String = edited("\n```\n time   S1 (a)  S2      S3\n\(line)\n```\n") {
      $0.tabulateTimelines()
    }
    #expect(text == "\n| time | S1 (a) | S2 | S3 |\n| --- | --- | --- | --- |\n\(row)\n")
  }

  @Test(arguments: [
    ("```sh\nrun\n```", "```sh\ngit clone URL\ncd b\nrun\n```"),
    ("3. Run\n```sh\n", "   ```sh\n   git clone URL\n   cd b\n   ```\n3. Run\n```sh\n"),
    ("## B\n```sh\n", "   ```sh\n   git clone URL\n   cd b\n   ```\n## B\n```sh\n"),
  ])
  func `the clone commands go in the same item or section`(rest: String, expected: String) throws {
    let address: String = "https://example.org/a/b.git"
    let text: String = try edited("Clone this\nrepository.\n\n\(rest)") {
      try $0.explainCloning(from: CloneURL(address))
    }
    let link: String = "[Clone the workbook's repository](\(address))"
    #expect(text == "\(link).\n\n" + expected.replacing("URL", with: address))
  }

  @Test func `without an address, there's no link or command`() throws {
    let text: String = try edited("Clone this repository.\n```sh\n") {
      try $0.explainCloning(from: nil)
    }
    #expect(text == "Clone the workbook's repository.\n```sh\n")
  }

  @Test func `an address with nowhere to go is an error`() throws {
    let url: CloneURL = try CloneURL("https://example.org/a/b")
    #expect(throws: WorkbookError.self) { try edited("Text") { try $0.explainCloning(from: url) } }
  }

  @Test func `an SSH address is in the command, but isn't a link`() throws {
    let text: String = try edited("Clone this repository.\n```sh\n") {
      try $0.explainCloning(from: CloneURL("git@a.org:b/c.git"))
    }
    #expect(text == "Clone the workbook's repository.\n```sh\ngit clone git@a.org:b/c.git\ncd c\n")
  }

  @Test(
    arguments: [
      "https://github.com/", "git@github.com:", "ssh://git@github.com/", "ssh://github.com:22/",
    ], ["a/b.c", "a/b.c.git", "a/b.c/"])
  func `a GitHub-style address says where to browse the files`(host: String, path: String) throws {
    #expect(try CloneURL(host + path).files == "https://github.com/a/b.c/blob/HEAD")
  }

  @Test(arguments: [
    "https://example.org/a", "https://example.org/a/b/c", "https://example.org/~a/b",
    "git@example.org:a.git", "git@bitbucket.org:a/b.git", "ssh://git@ssh.github.com:443/a/b",
  ])
  func `any other address doesn't`(text: String) throws {
    #expect(try CloneURL(text).files == nil)
  }

  @Test(arguments: ["/a/b.c-d", "/a/b.c-d.git", ":8443/~a/e/b.c-d/"])
  func `the folder is the one that Git creates`(ending: String) throws {
    #expect(try CloneURL("https://example.org\(ending)").folder == "b.c-d")
  }

  @Test(arguments: [
    "", "a/b", "http://example.org/a", "example.org:a/b", "https://example.org/",
    "https://me:secret@example.org/a", "https://example.org/a b", "https://example.org/a;b",
    "https://example.org/a)", "https://example.org/a\n", "https://example.org/..",
    "https://example.org/é", "https://secret@example.org/a/b", "ssh://git:secret@example.org/a/b",
    "secret@example.org:a/b", "ssh://secret@example.org/a/b", "git@secret@example.org:a/b",
    "https://example.org/a/b?token=secret", "git@example.org:a;b", "git@-example.org:a/b",
  ])
  func `an address that can't be published as is gets rejected`(text: String) {
    let error: UsageError? = #expect(throws: UsageError.self) { try CloneURL(text) }
    #expect(error?.message.contains("secret") == false)
  }
}
