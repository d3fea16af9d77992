import Simulator

/// A correct chapter 3 that counts a quorum through a random chain of the learner's own code.
///
/// Each link passes a number on unchanged, so a link that's carried wrongly changes the quorum.
struct GeneratedAnswer {
  /// The declarations in the actor's body, in an extension, at the top level, and in another file.
  private(set) var members: [String] = []
  private(set) var extended: [String] = []
  private(set) var globals: [String] = []
  private(set) var otherFile: [String] = []
  /// The code that computes the cluster's size, and its result.
  private(set) var statements: [String] = []
  private(set) var size: String = "(peers.count + 1)"
  private var rng: SeededGenerator

  /// Every link contains this code, and a test can replace it with `editedZero`.
  static let zero: String = "\"a private fileprivate note\".count * 0"
  static let editedZero: String = "(2 - 2)"

  private enum Kind: CaseIterable {
    case property, observer, nestedType, nestedExtension, globalType, globalFunction
    case arrayExtension, staticProperty, sharedLine, conformance
  }

  init(seed: UInt64) {
    rng = SeededGenerator(seed: seed)
    for (number, kind) in Kind.allCases.shuffled(using: &rng).prefix(5).enumerated() {
      add(kind, name: "myLink\(number)", type: "MyLink\(number)")
    }
  }

  private mutating func access(_ levels: [String] = ["", "private ", "fileprivate ", "internal "])
    -> String
  {
    rng.pick(from: levels)
  }

  private mutating func addMember(_ code: String) {
    if rng.oneIn(2) { members.append(code) } else { extended.append(code) }
  }

  private mutating func addGlobal(_ code: String) {
    if rng.oneIn(2) { globals.append(access() + code) } else { otherFile.append(code) }
  }

  private mutating func add(_ kind: Kind, name: String, type: String) {
    let zero: String = Self.zero
    switch kind {
    case .property:
      members.append(
        "/// Not private.\n\(access(["", "private ", "private(set) "]))var \(name) = \(zero)")
      size = "(\(size) + \(name))"
    case .observer:
      members.append("\(access())var \(name) = 0 { didSet { \(name)Changed() } }")
      members.append("\(access())var \(name)Copy = -9")
      addMember("\(access())func \(name)Changed() { \(name)Copy = \(name) + \(zero) }")
      statements.append("\(name) = \(size)")
      size = "\(name)Copy"
    case .nestedType:
      addMember(
        "\(access())struct \(type) {\n\(access(["", "fileprivate "]))var value = \(zero)\n}")
      members.append("private var \(name): \(type)?")
      statements += ["\(name) = .init()", "\(name)?.value += \(size)"]
      size = "(\(name)?.value ?? -9)"
    case .nestedExtension:
      addMember("\(access(["", "fileprivate "]))enum \(type) {}")
      globals.append(
        "extension State.\(type) {\nstatic func pass(_ n: Int) -> Int { n + \(zero) }\n}")
      size = "\(type).pass(\(size))"
    case .globalType:
      addGlobal("struct \(type) {\nlet n: Int\nvar value: Int { n + \(zero) }\n}")
      size = "\(type)(n: \(size)).value"
    case .globalFunction:
      addGlobal("func \(name)(_ n: Int) -> Int { n + \(zero) }")
      size = "\(name)(\(size))"
    case .arrayExtension:
      addGlobal(
        "extension Array where Element == Int {\nvar \(name): Int { self[0] + \(zero) }\nfunc unused() {}\n}"
      )
      size = "[\(size)].\(name)"
    case .staticProperty:
      addMember("\(access())static let \(name) = \(zero)")
      size = "(\(size) + Self.\(name))"
    case .sharedLine:
      members.append(
        "\(access())var \(name)Unused = 1; private var \(name)First = 1, \(name) = \(zero)")
      size = "(\(size) + \(name))"
    case .conformance:
      addGlobal("protocol \(type) { var number: Int { get } }")
      let declaration: String =
        "extension \(type) {\nvar \(name): Int { number + \(zero) }\n}\nextension Term: \(type) {}"
      globals.append(declaration)
      size = "Term(\(size)).\(name)"
    }
  }

  /// Returns chapter 3's `State.swift`, given the solution's.
  func state(from solution: String) -> String {
    let test: String = "if votes.count > (peers.count + 1) / 2"
    let blocks: [String] = ["extension State {"] + extended + ["}"] + globals
    return
      solution
      .replacing(
        test, with: (statements + ["if votes.count > \(size) / 2"]).joined(separator: "\n    ")
      )
      .replacing("  public init(", with: (members + ["  public init("]).joined(separator: "\n"))
      + blocks.joined(separator: "\n") + "\n"
  }
}
