internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform

extension LearnerWork {
  /// Returns a short name that's safe to print for each path, such as "ada" for
  /// "../ada/raft-workbook".
  ///
  /// A name depends on the other paths only if it would be ambiguous, so that a learner has the
  /// same one on the board as in a finale with fewer people.
  package static func names(for paths: [String]) -> [String] {
    let all: [[String]] = paths.map { URL(fileURLWithPath: $0).standardizedFileURL.pathComponents }
    let names: [String] = all.map { components in
      let name: String = components.dropFirst().last { !isGeneric($0) } ?? components.last ?? ""
      return name.replacing(/( ?\(\d+\))?\.swift(\.txt)?$/, with: "")
    }
    return zip(all, names).map { components, name in
      let namesakes: [[String]] = zip(all, names).filter { $1 == name }.map(\.0).unique
      guard namesakes.count > 1 else { return name.escapingControlCharacters }
      var result: String = difference(of: components, among: namesakes)
      if isGeneric(result) { result = "\(name)/\(result)" }
      return result.escapingControlCharacters
    }
  }

  /// Returns a name without its extension, or what a browser or a file manager adds to a copy.
  static func originalName(of name: String) -> String {
    let addition: Regex<Substring> = /(?i)(?:\.swift|\.txt| ?\(\d+\)|[ ._-]\d+|(?: -)? copy)$/
    var original: Substring = name.trimmingPrefix("Copy of ")
    while let match = original.firstMatch(of: addition) {
      original = original[..<match.range.lowerBound]
    }
    return String(original)
  }

  /// Returns whether a file or folder could have this name for every learner.
  private static func isGeneric(_ name: String) -> Bool {
    let common: [String] = ["raft-workbook", "raft-workbook-main", "Chapters", "State", "state"]
    return (common + Curriculum.chapters.map(\.folder)).contains(originalName(of: name))
  }

  /// Returns a path without the leading and trailing components that all the paths share.
  private static func difference(of path: [String], among paths: [[String]]) -> String {
    var rest: [ArraySlice<String>] = ([path] + paths).map { $0[...] }
    func isCommon(_ part: (ArraySlice<String>) -> String?) -> Bool {
      rest.allSatisfy { $0.count > 1 } && Set(rest.map(part)).count == 1
    }
    while isCommon(\.first) { rest = rest.map { $0.dropFirst() } }
    while isCommon(\.last) { rest = rest.map { $0.dropLast() } }
    return rest[0].joined(separator: "/")
  }
}
