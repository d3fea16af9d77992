import Foundation
import Grading
import Platform
import Testing

@testable import CLI
@testable import CommandSupport
@testable import Feedback

/// The real `workbook` executable, in clones whose `swift` and `swiftc` are scripts.
@Suite(.concurrent) struct ForwarderTests {
  private static let native: String = ".build/platform/debug"
  private static let swiftBuild: String = ".build/out/Products/Debug-linux"
  private static let oneBuild: [String] = ["build workbook", "build subcommands"]

  /// A clone in which `swift build` makes commands that print their clone's version and arguments.
  private struct Clone {
    let workbook: TestWorkbook
    let products: String

    init(_ version: String = "first", products: String = ForwarderTests.native) async throws {
      workbook = try TestWorkbook()
      self.products = products
      try workbook.write(version, to: "Sources/version")
      try workbook.write("6.3", to: "toolchain")
      try workbook.write(products, to: "products")
      // Like swiftly's proxy, this compiler depends on the current folder.
      try workbook.writeScript(#"echo "\"compilerVersion\": $(cat toolchain)""#, to: "bin/swiftc")
      try workbook.writeScript(
        """
        products=$(cat products)
        [ "$2" != --show-bin-path ] || { echo "$PWD/$products"; exit; }
        [ "$1" != package ] || { echo clean >>builds; exit; }
        echo "$1 $3$CHAPTER" >>builds
        [ "$3" != workbook ] || [ ! -e relinks ] || touch $products/workbook
        [ "$3" = subcommands ] || exit 0
        [ ! -e broken ] || { echo 'error: it is broken'; exit 1; }
        printf '#!/bin/sh\\necho %s "$@"\\n' "$(cat Sources/version)" >$products/subcommands
        chmod +x $products/subcommands
        """, to: "bin/swift")
      try await copyForwarder(to: "\(products)/workbook")
    }

    func copyForwarder(to path: String) async throws {
      try workbook.write("", to: path)
      try FileManager.default.removeItem(at: workbook.url.appending(path: path))
      let built: URL = try workbook.builtProducts.appending(path: "workbook")
      let copy = try await workbook.context.program("/bin/cp", [built.path, path]).output()
      try #require(copy.status == .exited(0), "\(copy.lines)")
    }

    func path(_ name: String) -> String { "\(workbook.url.path)/\(name)" }

    var environment: [String: String] {
      ["PATH": "\(path(".build/bin")):\(path("bin")):/usr/bin:/bin", "CHAPTER": "1"]
    }

    /// Runs a program, by default the one that was built here, and returns its output.
    @discardableResult func run(
      _ program: String? = nil, _ arguments: [String] = ["hint", "a b"], in folder: URL? = nil,
      expecting code: Int32 = 0
    ) async throws -> [String] {
      var context: CommandContext = workbook.context
      context.environment = environment
      let (lines, status) = try await context.program(
        program ?? path("\(products)/workbook"), arguments, in: folder
      ).output()
      #expect(status == .exited(code), "\(lines)")
      return lines
    }
  }

  @Test(arguments: [native, swiftBuild])
  func `once the commands are built, they run from the PATH without SwiftPM`(products: String)
    async throws
  {
    let clone = try await Clone(products: products)
    defer { clone.workbook.remove() }
    #expect(try await clone.run().first?.contains("first build") == true)
    for path in ["Chapters/01-Tasks/State.swift", "Solutions/README.md", "Sources/README.md"] {
      try clone.workbook.write("an edit", to: path)
    }
    for folder in [clone.path("Chapters/01-Tasks"), "/"] {
      let lines = try await clone.run("workbook", in: URL(fileURLWithPath: folder))
      #expect(lines == ["first hint a b"])
    }
    #expect(clone.workbook.builds == Self.oneBuild)
  }

  @Test func `a change is announced once, even if it replaces the forwarder`() async throws {
    let clone = try await Clone()
    defer { clone.workbook.remove() }
    try await clone.run()
    try clone.workbook.write("second", to: "Sources/version")
    try clone.workbook.write("", to: "relinks")
    #expect(
      try await clone.run("workbook") == [
        "The workbook has changed, so its commands are being rebuilt.",
        "Building the workbook's commands.", "second hint a b",
      ])
  }

  @Test(arguments: [
    ("Sources/version", "The workbook has changed", "second"),
    ("Solutions/New.swift", "The workbook has changed", "first"),
    ("toolchain", "Your Swift toolchain has changed", "first"),
  ])
  func `a change is announced, and built once`(path: String, notice: String, version: String)
    async throws
  {
    let clone = try await Clone()
    defer { clone.workbook.remove() }
    try await clone.run()
    try clone.workbook.write("second", to: path)
    let lines: [String] = try await clone.run("workbook")
    #expect(lines.first?.hasPrefix(notice) == true && lines.last == "\(version) hint a b")
    #expect(try await clone.run("workbook") == ["\(version) hint a b"])
    #expect(clone.workbook.builds == Self.oneBuild + Self.oneBuild)
  }

  @Test func `after a change of toolchain, the commands come from where SwiftPM builds now`()
    async throws
  {
    let clone = try await Clone(products: Self.swiftBuild + "-x86_64")
    defer { clone.workbook.remove() }
    try await clone.run()
    try await clone.copyForwarder(to: "\(Self.swiftBuild)/workbook")
    try clone.workbook.write(Self.swiftBuild, to: "products")
    for path in ["toolchain", "Sources/version"] { try clone.workbook.write("second", to: path) }
    #expect(try await clone.run("workbook").last == "second hint a b")
    #expect(try await clone.run("workbook") == ["second hint a b"])
    let forwarder: URL? = PathScript(root: clone.workbook.url).forwarder
    #expect(forwarder?.path == clone.path("\(Self.swiftBuild)/workbook"))
  }

  @Test(arguments: ["subcommands", "workbook"])
  func `a program that another build has replaced is built again`(product: String) async throws {
    let clone = try await Clone()
    defer { clone.workbook.remove() }
    try await clone.run()
    if product == "workbook" {
      try await clone.copyForwarder(to: "\(clone.products)/workbook")
    } else {
      try clone.workbook.writeScript("echo damaged", to: "\(clone.products)/subcommands")
    }
    for _ in 1...2 { #expect(try await clone.run("workbook").last == "first hint a b") }
    #expect(clone.workbook.builds == Self.oneBuild + ["build \(product)"])
  }

  @Test func `a copied clone is cleaned before it's built`() async throws {
    let original = try await Clone()
    let copy = try await Clone()
    defer { for made in [original, copy] { made.workbook.remove() } }
    try await original.run()
    try await original.run("/bin/cp", ["-R", ".build", copy.workbook.url.path])
    #expect(try await copy.run("workbook").first?.contains("moved or copied") == true)
    #expect(copy.workbook.builds == ["clean"] + Self.oneBuild)
  }

  @Test func `old commands don't run if the new ones fail to build`() async throws {
    let clone = try await Clone()
    defer { clone.workbook.remove() }
    try await clone.run()
    try clone.workbook.write("second", to: "Sources/version")
    try clone.workbook.write("", to: "broken")
    for _ in 1...2 {
      let lines: [String] = try await clone.run("workbook", expecting: 1)
      #expect(lines.contains("error: it is broken") && !lines.contains("first hint a b"))
    }
  }

  @Test(arguments: ["exit 127", "echo USAGE"])
  func `a program that isn't a working forwarder is left to swift run`(script: String) async throws
  {
    let clone = try await Clone()
    defer { clone.workbook.remove() }
    try await clone.run()
    try clone.workbook.writeScript(script, to: "\(clone.products)/workbook")
    try clone.workbook.writeScript(#"cd "$3" && echo "$1 $(pwd -P) $4 $6""#, to: "bin/swift")
    #expect(try await clone.run("workbook").last == "run \(clone.workbook.url.path) workbook a b")
  }

  @Test(arguments: ["installed/workbook", "\(native)/workbook", ".build/bin/workbook"])
  func `a program from elsewhere serves the clone that it's run in`(program: String) async throws {
    let other = try await Clone("other")
    let clone = try await Clone(products: Self.swiftBuild)
    defer { for made in [other, clone] { made.workbook.remove() } }
    try await other.copyForwarder(to: "installed/workbook")
    try await other.run()
    #expect(try await clone.run(other.path(program)).last == "first hint a b")
    #expect(try await clone.run(other.path(program)) == ["first hint a b"])
    #expect(clone.workbook.builds == ["build workbook"] + Self.oneBuild)
  }

  @Test func `outside any clone, an installed copy says where to run it`() async throws {
    let clone = try await Clone()
    defer { clone.workbook.remove() }
    try await clone.copyForwarder(to: "installed/workbook")
    try FileManager.default.removeItem(atPath: clone.path("Package.swift"))
    let program: String = clone.path("installed/workbook")
    #expect(try await clone.run(program, ["--help"]).first == "USAGE: workbook <subcommand>")
    let error: [String] = try await clone.run(program, expecting: 1)
    #expect(error.first?.hasSuffix("Run the command from the folder that you cloned.") == true)
  }

  @Test func `the short form is suggested only if it would run this clone's commands`() async throws
  {
    let clone = try await Clone()
    defer { clone.workbook.remove() }
    try await clone.run()
    try await clone.copyForwarder(to: "installed/workbook")
    try clone.workbook.writeScript("echo a spreadsheet", to: "unrelated/workbook")
    func isReachable(_ folders: String...) -> Bool {
      PathScript(root: clone.workbook.url).isReachable(
        from: clone.workbook.url,
        environment: ["PATH": folders.map(clone.path).joined(separator: ":")])
    }
    #expect(isReachable(".build/bin") && isReachable(clone.products) && isReachable("installed"))
    #expect(!isReachable("bin") && !isReachable("unrelated", ".build/bin"))
  }

  @Test func `following doctor's advice puts workbook on the PATH`() async throws {
    let clone = try await Clone()
    defer { clone.workbook.remove() }
    try await clone.run()
    var context: CommandContext = clone.workbook.context
    context.environment = ["PATH": "\(clone.path("bin")):/usr/bin:/bin"]
    let line: String = try #require(context.pathAdvice.last)
    let shell = try await context.program("sh", ["-c", "\(line); workbook hint"]).output()
    #expect(shell.lines == ["first hint"])
    context.environment = clone.environment
    #expect(context.pathAdvice[1].hasPrefix("`workbook` is on your PATH."))
    #expect(context.pathAdvice.last == line)
  }
}
