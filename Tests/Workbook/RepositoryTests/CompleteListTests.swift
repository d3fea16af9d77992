import Releases
import Testing

/// The lists of releases and of unstable compiler features are complete.
@Suite(.concurrent) struct CompleteListTests {
  @Test func `the docs list the same releases as the code`() throws {
    let rows = try Page(".github/Releases.md").text.captures(of: #"(\d[\d.]+ \(`\w+)`\)"#)
    #expect(rows == Release.all.map { "\($0.version) (`\($0.commit)" })
  }

  @Test(arguments: Release.all.map(\.version))
  func `a release is found by its version or its commit`(_ version: String) throws {
    let release = try #require(Release.named(version))
    #expect(release.version == version)
    #expect(Release.named(release.commit) == release)
    #expect(Release.named(version + "1") == nil)
  }

  @Test func `the map of the code lists every unstable feature and unsafe flag`() throws {
    let code = Repository.swiftFiles(in: "Sources", "Solutions", "Tests/Support").map(\.text)
      .joined()
    let features = try code.captures(of: #"(@_\w+|\b_modify\b|\b_read\b|\b_nfc\w+|\.init_array)"#)
    let symbols = try code.captures(of: #""(_?swift_\w+)""#)
    let flags = try Page("Package.swift").text
      .captures(of: #"static let (\w+): \[\w+Setting\] = (?:swift|linux)\("#)
    let map = try Page("Sources/README.md").text
    #expect(!features.isEmpty && !symbols.isEmpty && !flags.isEmpty)
    #expect(Set(features + symbols + flags).filter { !map.contains("`\($0)`") } == [])
  }
}
