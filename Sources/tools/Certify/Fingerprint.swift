internal import Commands
internal import Curriculum
internal import Foundation
internal import Lab

/// A number that depends on every byte of what was added (FNV-1a), and on nothing else: the same on
/// every machine.
struct Fingerprint {
  private var hash: UInt64 = 0xcbf2_9ce4_8422_2325

  mutating func add(_ bytes: some Sequence<UInt8>) {
    for byte in bytes { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
  }

  /// Up to eight digits, to the base of 16.
  func digits(_ count: Int) -> String {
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
    func sources(_ folder: String) throws -> [SourceText] {
      try surroundings.texts(below: "Sources/\(folder)")
    }
    var own = try sources("Curriculum/\(folder)")
    // Chapter 4 asks for some of chapter 3 again.
    own += try Curriculum.chapters.filter { $0 != self && own.import("Curriculum\($0.digits)") }
      .flatMap { try sources("Curriculum/\($0.folder)") }
    let shared = try (Self.graders + (own.import("RaftLab") ? ["RaftLab"] : [])).flatMap(sources)
    // What only other chapters ask of their servers cannot change a verdict here.
    let asked = shared.contracts(namedIn: own)
    let judged = try ["Solutions", "Tests/Mutants"].flatMap { try surroundings.texts(below: $0) }
      .filter { $0.path.contains("/\(digits)-") }
    var fingerprint = Fingerprint()
    for file in shared.filter({ $0.contract.map(asked.contains) ?? true }) + own + judged {
      fingerprint.add(file.path.utf8)
      fingerprint.add(file.text.utf8)
    }
    return fingerprint.digits(8)
  }

  /// Its number as folders and modules have it: "04".
  private var digits: Substring { folder.prefix { $0 != "-" } }
}

private struct SourceText {
  let path, text: String

  /// The name of the contract that stands here; nil in all other files.
  var contract: String? {
    path.firstMatch(of: /Contracts\/(\w+Chapter)\.swift/).map { String($0.1) }
  }
}

extension [SourceText] {
  fileprivate func `import`(_ module: String) -> Bool {
    contains { $0.text.contains("import \(module)\n") }
  }

  /// The contracts among these files that `texts` name, and those that these name in turn.
  fileprivate func contracts(namedIn texts: [SourceText]) -> Set<String> {
    var (found, known) = (Set<String>(), texts)
    while let next = first(where: { file in
      guard let name = file.contract, !found.contains(name) else { return false }
      return known.contains { $0.text.contains(name) }
    }) {
      found.insert(next.contract ?? "")
      known.append(next)
    }
    return found
  }
}

extension Surroundings {
  /// The code and the texts below a folder, sorted by their paths.
  fileprivate func texts(below folder: String) throws -> [SourceText] {
    let found = FileManager.default.enumerator(atPath: url(folder).path)
    return try (found?.compactMap { $0 as? String } ?? [])
      .filter { $0.hasSuffix(".swift") || $0.hasSuffix(".md") }.map { "\(folder)/\($0)" }.sorted()
      .map { SourceText(path: $0, text: try read($0)) }
  }
}
