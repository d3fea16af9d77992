internal import Curriculum
internal import Lab

/// The file with an earlier chapter's functions: which of them are not the solved ones.
struct InheritedDiff {
  let inheritance: Inheritance
  /// The steps of the earlier chapter whose functions are not the solved ones.
  let own: [String]
  let isSame: Bool

  init(_ inheritance: Inheritance, learner: String, solved: String) {
    self.inheritance = inheritance
    let (theirs, reference) = (EditableSource(learner), EditableSource(solved))
    let steps = inheritance.chapter.flatMap(Curriculum.chapter)?.steps ?? []
    own = steps.filter { step in
      step.functions.contains { name in
        guard let body = reference.body(of: name) else { return false }
        return !LineDiff(from: theirs.body(of: name) ?? [], to: body).isEmpty
      }
    }.map(\.number)
    isSame = LineDiff(from: theirs.lines, to: reference.lines).isEmpty
  }

  var line: String {
    let state =
      switch inheritance.chapter {
      case _ where isSame: "same"
      case nil: "differs"
      case let chapter? where own.isEmpty: "differs, but in no step of chapter \(chapter)"
      case let chapter?:
        "your own \(own.joined(separator: ", ")), which diff \(chapter) compares"
      }
    return "\(inheritance.file): \(state)"
  }
}
