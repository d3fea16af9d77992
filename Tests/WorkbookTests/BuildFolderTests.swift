import Foundation
import Testing

@testable import CLI

/// Others are built where a program was built, and in the same way.
@Suite(.concurrent) struct BuildFolderTests {
  private let root = URL(fileURLWithPath: "/home/me/workbook")

  private func folder(of program: String?) -> PackageBuilder {
    PackageBuilder(
      root: root, console: .silent, environment: [:],
      executable: program.map(URL.init(fileURLWithPath:)))
  }

  @Test(arguments: [
    (".build/x86_64-unknown-linux-gnu/debug", ".build", "native", "debug"),
    (".build/arm64-apple-macosx/release", ".build", "native", "release"),
    (".build/out/Products/Debug-linux", ".build", "swiftbuild", "debug"),
    (".build/out/Products/Release", ".build", "swiftbuild", "release"),
    (".other/out/Products/Debug", ".other", "swiftbuild", "debug"),
  ])
  func `a program's folder tells how it was built`(
    _ products: String, _ scratch: String, _ system: String, _ configuration: String
  ) {
    let found = folder(of: "\(root.path)/\(products)/workbook")
    #expect(found.products?.path == "\(root.path)/\(products)")
    #expect(
      found.options == [
        "--build-system", system, "--scratch-path", "\(root.path)/\(scratch)",
        "--configuration", configuration,
      ])
  }

  @Test func `a program from elsewhere has its own folder to itself`() {
    let found = folder(of: "/tmp/other/out/Products/Debug-linux/workbook")
    #expect(found.products == nil)
    #expect(
      found.options == [
        "--build-system", "swiftbuild", "--scratch-path", "\(root.path)/.build",
        "--configuration", "debug",
      ])
  }

  @Test(arguments: [nil, "/home/me/workbook/bin/workbook"])
  func `where a layout is unknown, Swift decides`(_ program: String?) {
    let found = folder(of: program)
    #expect(found.products == nil)
    #expect(found.options == ["--scratch-path", "\(root.path)/.build"])
  }
}
