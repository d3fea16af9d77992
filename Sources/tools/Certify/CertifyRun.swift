internal import Commands
internal import Curriculum
internal import Lab
internal import Simulator

extension Tools {
  static func certify(
    _ arguments: Arguments, _ surroundings: Surroundings
  ) async throws -> Int32 {
    let chapters = arguments.words.isEmpty ? Curriculum.chapters : [try arguments.chapter()]
    if arguments.has("--generate") {
      return try await certifyGenerated(of: chapters, arguments, surroundings)
    }
    guard !arguments.has("--list") else {
      throw UsageError("--list goes with --generate.")
    }
    let (only, sample) = (arguments.values["--only"], try arguments.sample())
    guard !arguments.has("--record") || only == nil else {
      throw UsageError("--record is for whole chapters, without --only.")
    }
    var entries = try Catalogue.entries(of: chapters, only: only, in: surroundings)
    let screen = surroundings.screen
    // The chapters of which every entry is judged.
    var whole = chapters
    if let sample {
      let published = try Published(Recorded.certificates.lines(in: surroundings))
      whole = try chapters.filter {
        try published.fingerprints[$0.number] != $0.fingerprint(in: surroundings)
      }
      entries = chapters.flatMap { chapter in
        let own = entries.filter { $0.entry.chapter == chapter }
        guard !whole.contains(chapter) else { return own }
        screen.tell("\(chapter.title) is as it was recorded: a sample will do.", indent: 0)
        return sample.drawn(from: own)
      }
    }
    let grades = try await Certifier(surroundings: surroundings)
      .grade(entries.map(\.entry), as: only == nil ? "Known" : "Some")
    let certificates = zip(entries, grades).map { Certificate(of: $0.mutant, graded: $1) }
    for chapter in chapters {
      let own = certificates.filter { chapter.steps.contains($0.mutant.step) }
      guard !own.isEmpty else { continue }
      screen.say(own.matrix(of: chapter, style: screen.style))
    }
    screen.tell(certificates.summary, indent: 0)
    if arguments.has("--record") {
      let fingerprints = try Dictionary(
        uniqueKeysWithValues: whole.map { ($0, try $0.fingerprint(in: surroundings)) })
      try Published.update(in: surroundings) { $0.record(certificates, of: fingerprints) }
    }
    return conclude(certificates.map(\.isGood), on: screen)
  }

  /// Says how many entries are as they should be, and returns the exit code.
  static func conclude(_ areGood: [Bool], on screen: Screen) -> Int32 {
    let failed = areGood.count { !$0 }
    screen.say("\(areGood.count - failed) passed, \(failed) failed")
    return failed == 0 ? 0 : 1
  }
}

/// How many entries are judged, and the seed that decides which.
struct EntrySample: Hashable {
  let count: Int
  let seed: UInt64

  /// `count` of them, or all where there are fewer, in the order that they had.
  func drawn<Element>(from all: [Element]) -> [Element] {
    var generator = SeededGenerator(seed: seed)
    let drawn = Set(all.indices.shuffled(using: &generator).prefix(count))
    return all.indices.filter(drawn.contains).map { all[$0] }
  }
}

extension Arguments {
  /// What `--sample` and `--seed` ask for; nil where it is all, or the one that `--only` names.
  func sample() throws -> EntrySample? {
    let count = try number("--sample", in: 1...Int.max)
    let seed = try seed()
    guard let count else {
      guard seed == nil else { throw UsageError("--seed goes with --sample.") }
      return nil
    }
    guard values["--only"] == nil else {
      throw UsageError("--only and --sample do not go together.")
    }
    return EntrySample(count: count, seed: seed ?? 1)
  }
}
