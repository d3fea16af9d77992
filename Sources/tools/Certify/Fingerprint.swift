internal import Commands
internal import Curriculum
internal import Foundation
internal import Lab

extension [String] {
  /// A number that depends on every byte of these texts (FNV-1a), and on nothing else: the same on
  /// every machine. It has up to eight digits, to the base of 16.
  func fingerprint(digits count: Int) -> String {
    var hash: UInt64 = 0xcbf2_9ce4_8422_2325
    for text in self {
      for byte in text.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
    }
    let folded = String(hash ^ (hash >> 32), radix: 16).suffix(count)
    return String(repeating: "0", count: count - folded.count) + folded
  }
}

extension Chapter {
  /// The folders that the graders of all chapters are made of.
  private static let graders = ["Contracts", "Lab", "Platform", "Raft", "Simulator"]

  /// The fingerprint of what its mistakes and variants are judged with: the graders, its solution
  /// and its entries.
  func fingerprint(in surroundings: Surroundings) throws -> String {
    func sources(_ folder: String) -> [String] { surroundings.paths(below: "Sources/\(folder)") }
    func text(_ paths: [String]) throws -> String { try paths.map(surroundings.read).joined() }
    var own = sources("Curriculum/\(folder)")
    var code = try text(own)
    // Chapter 4 asks for some of chapter 3 again.
    own += Curriculum.chapters
      .filter { $0 != self && code.contains("import Curriculum\($0.digits)\n") }
      .flatMap { sources("Curriculum/\($0.folder)") }
    code = try text(own)
    let folders = Self.graders + (code.contains("import RaftLab\n") ? ["RaftLab"] : [])
    let shared = folders.flatMap(sources)
    // What only other chapters ask of their servers cannot change a verdict here. So a contract
    // counts only if the chapter's code names it, or another contract that counts.
    var unnamed: [String: Substring] = [:]
    for path in shared {
      guard let match = path.firstMatch(of: /Contracts\/(\w+Chapter)\.swift/) else { continue }
      unnamed[path] = match.1
    }
    while let path = unnamed.first(where: { code.contains($0.value) })?.key {
      unnamed[path] = nil
      code += try surroundings.read(path)
    }
    let judged = ["Solutions", "Tests/Mutants"].flatMap(surroundings.paths(below:))
      .filter { $0.contains("/\(digits)-") }
    let paths = shared.filter { unnamed[$0] == nil } + own + judged
    return try paths.flatMap { [$0, try surroundings.read($0)] }.fingerprint(digits: 8)
  }

  /// Its number as folders and modules have it: "04".
  private var digits: Substring { folder.prefix { $0 != "-" } }
}

extension Surroundings {
  /// The paths of the code and the texts below a folder, sorted.
  fileprivate func paths(below folder: String) -> [String] {
    let found = FileManager.default.enumerator(atPath: url(folder).path)
    return (found?.compactMap { $0 as? String } ?? [])
      .filter { $0.hasSuffix(".swift") || $0.hasSuffix(".md") }.map { "\(folder)/\($0)" }.sorted()
  }
}
