/// Takes the functions of an earlier chapter, as a learner wrote them, into a file of a later one.
///
/// The later chapter has that file solved. Each function in it is replaced by the learner's
/// function of the same name and parameters. Functions of the learner's own that these call are
/// copied as well. A function that would not compile there stays solved, with the reason, so the
/// file always compiles.
public struct Carrying: Sendable {
  /// A function of the earlier chapter.
  public struct Place: Hashable, Sendable {
    /// The step's number, such as "3.2".
    public let step: String
    public let name: String
  }

  /// Why a function stays solved.
  public enum Reason: Hashable, Sendable {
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
  public let carried: [Place]
  public let left: [(place: Place, reason: Reason)]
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
    let target = Declarations(solved)
    var functions: [[String]] = []
    var needed: Set<Int> = []
    var carried: [Place] = []
    var left: [(place: Place, reason: Reason)] = []
    for function in target.all {
      let place = Place(
        step: earlier.step(of: function.signature)?.number ?? "", name: function.name)
      switch search.function(like: function) {
      case .success(let found):
        functions.append(found.lines)
        needed.formUnion(found.helpers)
        carried.append(place)
      case .failure(let error):
        functions.append(target.text(of: function))
        left.append((place, error.reason))
      }
    }
    let helpers = needed.sorted().map { search.own[$0] }
    functions += helpers.map(search.lines(of:))
    text = target.text(with: functions)
    self.carried = carried
    self.left = left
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
  struct Left: Error { let reason: Carrying.Reason }
  struct Found {
    let lines: [String]
    /// The learner's own functions that are copied as well, as places in `own`.
    let helpers: Set<Int>
  }

  /// What the learner declares and the skeleton does not.
  let own: [Declarations.Declaration]
  /// What the earlier chapter gives and the later one writes: the later chapter's own is used
  /// there.
  private let given: [Declarations.Declaration]
  private let declarations: Declarations
  private let state: Set<String>
  private let reference: Set<String>

  init(learner: String, skeleton: String, state: String, reference: String) {
    let known = Declarations(skeleton)
    let later = Declarations(reference).signatures
    declarations = Declarations(learner)
    own = declarations.all.filter { !known.signatures.contains($0.signature) }
    given = known.all.filter {
      $0.kind == .movable && !$0.isUnwritten && later.contains($0.signature)
    }
    self.state = Declarations(state).signatures
    self.reference = later
  }

  /// The learner's function of the same name and parameters.
  func function(like solved: Declarations.Declaration) -> Result<Found, Left> {
    func left(_ reason: Carrying.Reason) -> Result<Found, Left> { .failure(Left(reason: reason)) }
    guard
      let function = declarations.all.first(where: {
        $0.signature == solved.signature && $0.kind == .movable
      })
    else { return left(.missing) }
    guard !function.isUnwritten else { return left(.unwritten) }
    var helpers: Set<Int> = []
    var open = [function.tokens]
    var missed = Declarations.used(in: solved.tokens, of: given)
    while let tokens = open.popLast() {
      let called = Declarations.used(in: tokens, of: missed).map(\.signature)
      missed.removeAll { called.contains($0.signature) }
      for declaration in Declarations.used(in: tokens, of: own) {
        guard let index = own.firstIndex(where: { $0.line == declaration.line }) else { continue }
        switch availability(of: declaration) {
        case .failure(let error): return .failure(error)
        case .success(false): break
        case .success(true):
          if helpers.insert(index).inserted { open.append(declaration.tokens) }
        }
      }
    }
    if let first = missed.first { return left(.passesBy(first.title)) }
    return .success(Found(lines: lines(of: function), helpers: helpers))
  }

  /// Whether a declaration is copied; false where the later chapter has it already.
  private func availability(of declaration: Declarations.Declaration) -> Result<Bool, Left> {
    let title = declaration.title
    switch declaration.kind {
    case .movable where reference.contains(declaration.signature):
      return .failure(Left(reason: .taken(title, line: declaration.line)))
    case .movable:
      return .success(!state.contains(declaration.signature))
    case .stored, .fixed:
      guard !state.contains(declaration.signature) else { return .success(false) }
      let text = declarations.lines[declaration.line - 1].trimmed
      return .failure(Left(reason: .needs(title, line: declaration.line, text: text)))
    }
  }

  /// A declaration as the learner wrote it, without the lines that mark a body in a solution.
  func lines(of declaration: Declarations.Declaration) -> [String] {
    declarations.text(of: declaration)
      .filter { $0.trimmed.firstMatch(of: /^\/\/ (?:BEGIN|END) \d/) == nil }
  }
}

extension Declarations {
  fileprivate var signatures: Set<String> { Set(all.map(\.signature)) }

  /// The file with other functions in place of its own, an empty line between them.
  fileprivate func text(with functions: [[String]]) -> String {
    guard let first = all.first, let last = all.last else { return lines.joined(separator: "\n") }
    let head = lines[..<first.lines.lowerBound]
    let end = lines[(last.lines.upperBound + 1)...]
    return (head + functions.joined(separator: [""]) + end).joined(separator: "\n")
  }
}

extension Declarations.Declaration {
  /// Whether nothing stands there but a `todo`, or nothing at all.
  fileprivate var isUnwritten: Bool {
    tokens.contains { $0.text == "todo" } || tokens.suffix(2).map(\.text) == ["{", "}"]
  }
}
