public import Platform

/// A chapter's solution, divided into steps by its `Steps.md`.
///
/// Skeletons are generated from solutions, so the two can't drift apart.
public struct ReferenceSolution: Sendable {
  public let text: String
  package let source: SourceFile
  /// The function bodies that learners write, in source order.
  public let regions: [Region]

  public var lines: [String] { source.lines }

  /// The text that learners start with.
  public var skeleton: String { replacingBodies(\.skeleton) }

  /// Reads the contents of a `State.swift` and its `Steps.md`.
  ///
  /// - Throws: `WorkbookError`, with a line number in `steps`, if the two don't fit together.
  public init(_ text: String, steps: String) throws(WorkbookError) {
    self.text = text
    source = SourceFile(text)
    var regions: [Region] = []
    for listing in try StepListing.all(in: steps) {
      let region = try Region(listing, in: source)
      if let index = regions.firstIndex(where: { $0.body == region.body }) {
        try regions[index].addRevisit(listing)
      } else if listing.addition != nil {
        throw listing.error("is new in this step, so catching up has nothing to add to")
      } else {
        regions.append(region)
      }
    }
    if let last = regions.compactMap(\.listings.last).first(where: { $0.body != nil }) {
      throw last.error("has an earlier version here, but no later step revisits it")
    }
    self.regions = regions.sorted { $0.body.lowerBound < $1.body.lowerBound }
  }

  /// Returns a learner's versions of a step's function: normally one, but `#if` can add more.
  ///
  /// A public function is recognized even if its parameter types are spelled differently, unless
  /// that would be ambiguous.
  package func implementations(of region: Region, in files: [String: SourceFile])
    -> [(path: String, declaration: Declaration)]
  {
    let original = region.declaration
    let namesakes = files.sorted { $0.key < $1.key }.flatMap { path, file in
      file.declarations.filter { $0.name == original.name && $0.owner == original.owner }
        .map { (path: path, declaration: $0) }
    }
    let matches = namesakes.map(\.declaration).matching(original).map(\.tokens)
    guard matches.isEmpty else {
      return namesakes.filter { matches.contains($0.declaration.tokens) }
    }
    let isMisplaced = files.values.contains {
      $0.line(of: original.function?.signature ?? "") != nil
    }
    guard !isMisplaced else { return [] }
    // The inherited files have overloads that belong to other chapters.
    let similar = namesakes.filter { path, candidate in
      path.hasSuffix("/State.swift") && candidate.title == original.title && candidate.has("public")
        && source.declarations.matching(candidate).isEmpty
    }
    return similar.count == 1 ? similar : []
  }

  /// Returns the text with each region replaced.
  public func replacingBodies(_ replacement: (Region) -> [String]) -> String {
    var result: [String] = []
    var next = 0
    for region in regions {
      result += lines[next..<region.body.lowerBound]
      result += replacement(region)
      next = region.body.upperBound
    }
    return (result + lines[next...]).joined(separator: "\n")
  }
}
