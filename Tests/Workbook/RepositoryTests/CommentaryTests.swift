import Curriculum
import Foundation
import Grading
import Testing

/// Checks each solution's commentary against its chapter and its code.
@Suite(.concurrent) struct CommentaryTests {
  private static let folders: [String] = Curriculum.chapters.map(\.folder)

  @Test(arguments: folders)
  func `a commentary answers every question and every box`(folder: String) throws {
    let chapter = try Page("Chapters/\(folder)/README.md")
    let commentary = try Page("Solutions/\(folder)/Commentary.md")
    let listItem = #"(?m)^(\d+)\. "#
    for (heading, question) in [
      ("Discussion questions", listItem), ("This looks right. Is it?", #"\n\n(>) "#),
    ] {
      let questions = try section(heading, of: chapter).captures(of: question)
      let answers = try section(heading, of: commentary).captures(of: listItem)
      #expect(!questions.isEmpty, "\(heading)")
      #expect(answers.count == questions.count, "\(heading)")
    }
  }

  @Test(arguments: folders)
  func `a commentary quotes the solution, or an entry that it links to`(folder: String) throws {
    let solution: [String] = try Page.files(in: "Solutions/\(folder)", withExtension: "swift")
      .flatMap { codeLines(in: try Page($0).text) }
    let catalog = try Page("Tests/Mutants/\(folder).md")
    let entries: [String] = catalog.text.components(separatedBy: "\n### ")
    let commentary: String = try Page("Solutions/\(folder)/Commentary.md").text
    #expect(commentary.contains("```swift"))
    for section in commentary.components(separatedBy: "\n## ") {
      let linked: [String] = entries.filter { entry in
        section.contains("\(catalog.path)#\(entry.prefix { $0 != ":" })-")
      }
      let others: [String] = section.hasPrefix("Why ") ? [] : linked.flatMap(codeLines)
      let quoted = try section.captures(of: #"(?s)```swift\n(.*?)```"#).flatMap(codeLines)
      #expect(Set(quoted).subtracting(solution + others + ["// …"]) == [])
    }
  }

  @Test(arguments: folders)
  func `a commentary's alternative is a certified variant`(folder: String) throws {
    let catalog = try Page("Tests/Mutants/\(folder).md")
    let variants = try section("Variants", of: catalog).captures(of: "(?m)^### (.+):")
    let alternative = try section("An alternative", of: Page("Solutions/\(folder)/Commentary.md"))
    #expect(variants.contains { alternative.contains("\(catalog.path)#\($0)-") })
  }

  private func section(_ heading: String, of page: Page) throws -> String {
    try #require(page.text.components(separatedBy: "\n## ").first { $0.hasPrefix(heading) })
  }

  /// Returns the lines without their indentation or a diff's plus sign.
  private func codeLines(in text: String) -> [String] {
    text.components(separatedBy: "\n").map { String($0.drop(while: " +".contains)) }
  }
}
