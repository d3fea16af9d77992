internal import Foundation
internal import Grading

extension Chapter {
  /// The file that lets a legacy `State` compile beside current files, if the chapter has one.
  var compatibilityFile: InheritedFile? {
    inheritedFiles.first { $0.name == "Compatibility.swift" }
  }

  package var compatibilityPath: String? { compatibilityFile.map(path(of:)) }
}

extension Submission {
  /// Returns the paths to compile, which include Compatibility.swift only if it can have an effect.
  ///
  /// In chapter 10, that file adds an eighth to the compile time.
  func pathsToCompile(in context: CommandContext) -> [String] {
    let all = files.keys.sorted()
    guard let file = chapter.compatibilityFile,
      let original = try? context.read(chapter.solutionPath(of: file))
    else { return all }
    var others = files
    let isUnedited = others.removeValue(forKey: chapter.path(of: file)) == Data(original.utf8)
    let legacyContract = Data(chapter.legacyContractName.utf8)
    let isUsed = others.values.contains { $0.range(of: legacyContract) != nil }
    return isUnedited && !isUsed ? others.keys.sorted() : all
  }
}
