import SwiftSource
import Testing

@testable import CLI

@Suite(.concurrent) struct ExtensionMergeTests {
  /// A top-level declaration of a generated file.
  private struct Block {
    var header: String
    var members: [String]

    var text: String {
      let body: String = members.map { "  \($0)\n" }.joined()
      return "\(header) {\n\(body)}"
    }
    var oneLine: String { "\(header) { \(members.joined(separator: "; ")) }" }
  }

  private static let base: [Block] = [
    Block(header: "public actor State", members: ["var votes = 0", "func a() {}"]),
    Block(header: "extension State", members: ["func b() {}", "func c() {}"]),
    Block(header: "extension State", members: ["func d() {}"]),
  ]

  /// New versions of `base`. Each also adds members after those that a learner might move.
  private static var upstreams: [[Block]] {
    var grown: [Block] = base
    grown[0].members += ["let newProperty = 1"]
    grown[1].members = ["func b() { _ = 1 }", "func newMethod() {}", "func c() {}"]
    let added: Block = Block(header: "extension State", members: ["func newStep() {}"])
    var reheaded: [Block] = grown
    reheaded[1].header = "extension State: Provided"
    let (first, middle, last) = (grown[0], grown[1], grown[2])
    return [grown, grown + [added], [first, added, middle, last], [first, middle], reheaded]
  }

  static let headers: [String] = ["", "private ", "fileprivate ", "public ", "@MainActor\n"]
    .flatMap { prefix in
      ["State", "State: Mine", "Array where Element == Int"].map { "\(prefix)extension \($0)" }
    }

  private func file(_ blocks: [String]) -> String { blocks.joined(separator: "\n\n") + "\n" }

  private func merge(_ learner: [String], into upstream: [Block]) throws(MergeConflict) -> FileMerge
  {
    try FileMerge(
      "State.swift", base: file(Self.base.map(\.text)), learner: file(learner),
      upstream: file(upstream.map(\.text)), granularity: .line)
  }

  /// Expects each of upstream's members once, and the new ones under headers that don't limit them.
  private func expectMembers(of upstream: [Block], in text: String) {
    let result: SourceFile = SourceFile(text)
    #expect(result.problem == nil, "\(text)")
    for member in upstream.flatMap(\.members) {
      #expect(text.ranges(of: member).count == 1, "\(member) in \(text)")
    }
    for type in result.outline {
      for member in type.members where member.name.hasPrefix("new") {
        #expect(type.name == "State" && type.scope.isEmpty, "\(text)")
        #expect(!member.isStoredProperty || type.keyword == "actor", "\(text)")
      }
    }
  }

  @Test(arguments: headers)
  func `a learner's extensions don't affect the rest of the merge`(_ header: String) throws {
    let one: Block = Block(header: header, members: ["func mine() {}"])
    let two: Block = Block(header: header, members: ["static func newMethod() {}"])
    let empty: Block = Block(header: header, members: [])
    let additions: [[String]] = [[one.text], [one.oneLine], [empty.text], [one.text, two.text]]
    for upstream in Self.upstreams {
      for own in additions {
        for position in 0...Self.base.count {
          var learner: [String] = Self.base.map(\.text)
          learner.insert(contentsOf: own, at: position)
          let merge: FileMerge = try merge(learner, into: upstream)
          let blocks: [String] = merge.text.dropLast().split(separator: "\n\n").map(String.init)
          #expect(blocks.filter(own.contains) == own)
          #expect(blocks.filter { !own.contains($0) } == upstream.map(\.text))
          #expect(merge.edited == [])
        }
      }
    }
  }

  @Test(arguments: headers.filter { $0.contains("State") })
  func `new members don't follow a method that the learner moved`(_ header: String) throws {
    for upstream in Self.upstreams {
      for (source, method) in [(0, "func a() {}"), (1, "func b() {}")] {
        for position in 0...Self.base.count {
          var learner: [Block] = Self.base
          learner[source].members.removeAll { $0 == method }
          learner.insert(Block(header: header, members: [method]), at: position)
          expectMembers(of: upstream, in: try merge(learner.map(\.text), into: upstream).text)
        }
      }
    }
  }

  @Test(arguments: headers.filter { $0.contains("State") }, [1, 2])
  func `a header that the learner changed is kept`(_ header: String, _ index: Int) throws {
    for upstream in Self.upstreams {
      var learner: [Block] = Self.base
      learner[index].header = header
      let text: String = try merge(learner.map(\.text), into: upstream).text
      // Upstream's conformance is added if the learner didn't change the same line.
      #expect(text.contains("\(header) {") || text.contains("\(header): Provided {"))
      expectMembers(of: upstream, in: text)
    }
  }

  @Test(arguments: [1, 2]) func `an extension can be folded into the actor`(_ index: Int) throws {
    for upstream in Self.upstreams {
      var learner: [Block] = Self.base
      let folded: Block = learner.remove(at: index)
      learner[0].members += folded.members
      expectMembers(of: upstream, in: try merge(learner.map(\.text), into: upstream).text)
    }
  }

  @Test func `a deleted extension comes back with only its new members`() throws {
    let upstream: [Block] = Self.upstreams[0]
    let merge: FileMerge = try merge([Self.base[0].text, Self.base[2].text], into: upstream)
    let added: Block = Block(header: "extension State", members: ["func newMethod() {}"])
    #expect(merge.text == file([upstream[0].text, added.text, upstream[2].text]))
  }

  @Test func `comments outlive an extension that upstream removed`() throws {
    var learner: [String] = Self.base.map(\.text)
    learner[2] = "// Above.\nextension State {  // Beside.\n  func d() {}\n  // Inside.\n}"
    let text: String = try merge(learner, into: Array(Self.base.prefix(2))).text
    #expect(SourceFile(text).comments == ["// Above.", "// Inside.", "// Beside."])
    #expect(SourceFile(text).outline.count == 2)
  }

  @Test func `a conformance that upstream moved isn't declared twice`() throws {
    let type: Block = Block(header: "struct Store", members: ["var a = 1"])
    let conforming: Block = Block(header: "struct Store: Provided", members: type.members)
    let base: String = file([type.text, "extension Store: Provided {\n}"])
    let merge: FileMerge = try FileMerge(
      "State.swift", base: base, learner: base.replacing("{\n}", with: "{\n  func mine() {}\n}"),
      upstream: file([conforming.text]), granularity: .line)
    #expect(merge.text == file([conforming.text, "extension Store {\n  func mine() {}\n}"]))
  }

  @Test func `a change that can't reach a one-line extension is reported`() throws {
    let learner: [String] = [Self.base[0].text, Self.base[1].oneLine, Self.base[2].text]
    let merge: FileMerge = try merge(learner, into: Self.upstreams[0])
    #expect(merge.outdated == ["b"])
    #expect(merge.text.contains(learner[1]) && merge.text.contains("func newMethod"))
  }

  @Test(arguments: headers.filter { $0.contains("State") })
  func `a name that both sides added is a conflict`(_ header: String) {
    let conflict: MergeConflict = MergeConflict(
      reason: "the new State.swift declares its own `newMethod`")
    for member in ["func newMethod() { _ = 2 }", "var newMethod: Int { 2 }"] {
      let own: Block = Block(header: header, members: [member])
      for text in [own.text, own.oneLine] {
        #expect(throws: conflict) {
          try merge(Self.base.map(\.text) + [text], into: Self.upstreams[0])
        }
      }
    }
  }

  @Test func `a conformance that both sides added is a conflict`() {
    let reason: String = "the new State.swift declares its own `State: Provided`"
    #expect(throws: MergeConflict(reason: reason)) {
      try merge(Self.base.map(\.text) + ["extension State: Provided {}"], into: Self.upstreams[4])
    }
  }
}
