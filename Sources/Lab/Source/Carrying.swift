/// Takes the functions of an earlier chapter, as a learner wrote them, into a file of a later one.
///
/// The later chapter has that file solved. Each function in it is replaced by the learner's
/// function of the same name and parameters. Functions of the learner's own that these call are
/// copied as well. A function that would not compile there stays solved, with the reason, so the
/// file always compiles.
public struct Carrying: Sendable {
  /// Why a function stays solved.
  public enum Reason: Error, Hashable {
    case missing
    case unwritten
    /// It does not call a function that the earlier chapter gives and the later one writes.
    case passesBy(String)
    /// It needs something that cannot be moved by itself: its name, its line (from 1), its words.
    case needs(String, line: Int, text: String)
    /// It needs something of a name that the later chapter uses for something else.
    case taken(String, line: Int)
  }

  /// The file with the learner's functions in it.
  public let text: String
  /// The step of each function that was carried, such as "3.2".
  public private(set) var carried: [String] = []
  /// The functions that stay solved, each with its step: "3.2 receive".
  public private(set) var left: [(function: String, reason: Reason)] = []
  /// The learner's own functions that came along, by their titles.
  public let helpers: [String]

  /// - Parameters:
  ///   - learner: the file of the earlier chapter, `earlier`.
  ///   - skeleton: that chapter's skeleton, which shows what is not the learner's own.
  ///   - solved: the later chapter's file with the functions of the earlier one.
  ///   - state: the later chapter's State.swift, the learner's.
  ///   - reference: the same as the reference has it.
  public init(
    from learner: String, of earlier: Chapter, skeleton: String, into solved: String,
    state: String, reference: String
  ) {
    let search = Search(learner: learner, skeleton: skeleton, state: state, reference: reference)
    let target = SourceFile(solved)
    var functions: [[String]] = []
    var needed: Set<Int> = []
    for function in target.declarations {
      let step = earlier.step(of: function.signature)?.number ?? ""
      do throws(Reason) {
        let found = try search.function(like: function)
        needed.formUnion(try search.helpers(of: found, like: function))
        functions.append(search.lines(of: found))
        carried.append(step)
      } catch {
        functions.append(Array(target.lines[function.lines]))
        left.append(("\(step) \(function.name)", error))
      }
    }
    let helpers = needed.sorted().map { search.own[$0] }
    functions += helpers.map(search.lines(of:))
    text = target.text(with: functions)
    self.helpers = helpers.map(\.title)
  }

  /// Whether the braces of a file match: if not, nothing can tell where a function ends.
  public static func isReadable(_ text: String) -> Bool {
    var depth = 0
    for token in SourceFile(text).tokens {
      if token.text == "{" { depth += 1 }
      if token.text == "}" { depth -= 1 }
      if depth < 0 { return false }
    }
    return depth == 0
  }
}

/// Looks for functions in the earlier chapter's file, and for what they need.
private struct Search {
  /// What the learner declares and the skeleton does not.
  let own: [Declaration]
  /// What the earlier chapter gives and the later one writes: the later chapter's own is used
  /// there.
  private let given: [Declaration]
  private let learner: SourceFile
  private let declarations: [Declaration]
  private let state: Set<String>
  private let reference: Set<String>

  init(learner: String, skeleton: String, state: String, reference: String) {
    let known = SourceFile(skeleton).declarations
    let later = SourceFile(reference).declarations.signatures
    self.learner = SourceFile(learner)
    declarations = self.learner.declarations
    own = declarations.filter { !known.signatures.contains($0.signature) }
    given = known.filter { $0.isMovable && !$0.isUnwritten && later.contains($0.signature) }
    self.state = SourceFile(state).declarations.signatures
    self.reference = later
  }

  /// The learner's function of the same name and parameters.
  func function(like solved: Declaration) throws(Carrying.Reason) -> Declaration {
    let function = declarations.first { $0.signature == solved.signature && $0.isMovable }
    guard let function else { throw .missing }
    guard !function.isUnwritten else { throw .unwritten }
    return function
  }

  /// The learner's own functions that are copied with `function`, as places in `own`.
  func helpers(
    of function: Declaration, like solved: Declaration
  ) throws(Carrying.Reason) -> Set<Int> {
    var helpers: Set<Int> = []
    var open = [function.tokens]
    var missed = given.used(in: solved.tokens)
    while let tokens = open.popLast() {
      let called = missed.used(in: tokens).map(\.signature)
      missed.removeAll { called.contains($0.signature) }
      for declaration in own.used(in: tokens) {
        guard let index = own.firstIndex(where: { $0.line == declaration.line }) else { continue }
        if try isCopied(declaration), helpers.insert(index).inserted {
          open.append(declaration.tokens)
        }
      }
    }
    if let first = missed.first { throw .passesBy(first.title) }
    return helpers
  }

  /// Whether a declaration is copied; false where the later chapter has it already.
  private func isCopied(_ declaration: Declaration) throws(Carrying.Reason) -> Bool {
    let (title, line) = (declaration.title, declaration.line)
    if declaration.isMovable, reference.contains(declaration.signature) {
      throw .taken(title, line: line)
    }
    if state.contains(declaration.signature) { return false }
    if declaration.isMovable { return true }
    throw .needs(title, line: line, text: learner.lines[line - 1].trimmed)
  }

  /// A declaration as the learner wrote it, without the lines that mark a body in a solution.
  func lines(of declaration: Declaration) -> [String] {
    learner.lines[declaration.lines]
      .filter { $0.trimmed.firstMatch(of: /^\/\/ (?:BEGIN|END) \d/) == nil }
  }
}

extension [Declaration] {
  fileprivate var signatures: Set<String> { Set(map(\.signature)) }
}

extension SourceFile {
  /// The file with other functions in place of its own, an empty line between them.
  fileprivate func text(with functions: [[String]]) -> String {
    let all = declarations
    guard let first = all.first, let last = all.last else { return text }
    let head = lines[..<first.lines.lowerBound]
    let end = lines[(last.lines.upperBound + 1)...]
    return (head + functions.joined(separator: [""]) + end).joined(separator: "\n")
  }
}

extension Declaration {
  /// Whether nothing stands there but a `todo`, or nothing at all.
  fileprivate var isUnwritten: Bool {
    tokens.contains { $0.text == "todo" } || tokens.suffix(2).map(\.text) == ["{", "}"]
  }
}
