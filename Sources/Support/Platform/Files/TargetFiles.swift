public import Foundation

/// The files in a target's folder that matter to SwiftPM, found by the same rules that it uses.
///
/// SwiftPM searches subfolders and follows symbolic links. It skips hidden files and folders,
/// dangling links, and Xcode's bundles. Extensions are case-sensitive.
public struct TargetFiles: Hashable, Sendable {
  /// The sorted paths of the Swift files.
  public private(set) var swiftFiles: [String] = []
  /// C-family sources and localized resources. Any of them makes SwiftPM reject the whole package.
  public private(set) var unsupportedFiles: [String] = []
  /// Symbolic links to a folder that contains them, through which SwiftPM finds each file again.
  public private(set) var circularLinks: [String] = []

  /// The names that `Package.swift` excludes from the top level of each chapter.
  private static let excludedNames: Set<String> = ["README.md", "Hints.md", "figures"]

  private static let bundleExtensions: Set<Substring> = [
    "docc", "metal", "nib", "playground", "storyboard", "xcassets", "xcdatamodel", "xcdatamodeld",
    "xcmappingmodel", "xcodeproj", "xcprivacy", "xcstrings", "xcworkspace", "xib",
  ]

  private static let cFamilyExtensions: Set<Substring> = [
    "c", "cc", "cpp", "cxx", "m", "mm", "s", "S",
  ]

  /// Searches a folder. A folder that's missing or unreadable has no files.
  ///
  /// - Parameter path: The folder's path as it should appear at the start of each result.
  public init(in folder: URL, path: String) {
    search(folder.realPath.path, path: path, ancestors: [])
    swiftFiles.sort()
  }

  /// Returns these files along with some Swift files from outside the folder.
  package func including(_ paths: [String]) -> TargetFiles {
    var result: TargetFiles = self
    result.swiftFiles = Set(swiftFiles + paths).sorted()
    return result
  }

  /// Returns these files without the given ones, and without those in the given folders.
  package func excluding(_ paths: [String]) -> TargetFiles {
    func isExcluded(_ file: String) -> Bool {
      paths.contains { file == $0 || file.hasPrefix($0 + "/") }
    }
    var result: TargetFiles = self
    result.swiftFiles.removeAll(where: isExcluded)
    result.unsupportedFiles.removeAll(where: isExcluded)
    result.circularLinks.removeAll(where: isExcluded)
    return result
  }

  /// Every path whose addition, removal, or modification can change the result of a build.
  public var allPaths: [String] { swiftFiles + unsupportedFiles + circularLinks }

  /// - Parameters:
  ///   - folder: The folder's absolute path, without symbolic links.
  ///   - ancestors: The folders that the search went through to get there, in the same form.
  private mutating func search(_ folder: String, path: String, ancestors: [String]) {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
    for name in names.sorted() where name.utf8.first != UInt8(ascii: ".") {
      if ancestors.isEmpty, Self.excludedNames.contains(name) { continue }
      var info = stat()
      guard stat("\(folder)/\(name)", &info) == 0 else { continue }
      let pathExtension = name.lastIndex(of: ".").map { name[$0...].dropFirst() } ?? ""
      let entry = "\(path)/\(name)"
      if info.st_mode & S_IFMT == S_IFDIR {
        guard !Self.bundleExtensions.contains(pathExtension) else { continue }
        let subfolder = URL(fileURLWithPath: "\(folder)/\(name)").realPath.path
        let prefix = subfolder == "/" ? subfolder : subfolder + "/"
        if (ancestors + [folder]).contains(where: { "\($0)/".hasPrefix(prefix) }) {
          circularLinks.append(entry)
        } else {
          search(subfolder, path: entry, ancestors: ancestors + [folder])
        }
      } else if pathExtension == "swift" {
        // Reading a named pipe or a device could block forever.
        if info.st_mode & S_IFMT == S_IFREG { swiftFiles.append(entry) }
      } else if Self.cFamilyExtensions.contains(pathExtension) || path.hasSuffix(".lproj") {
        unsupportedFiles.append(entry)
      }
    }
  }
}
