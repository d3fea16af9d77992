internal import BuildAdvice
internal import Foundation
internal import Platform

/// The `workbook` executable. It brings a clone's commands up to date, and hands over to them.
///
/// It starts SwiftPM only if something has changed, so it's quick and safe to run from the `PATH`.
/// It's also small, because `swift test` builds it even if a variable selects a single chapter.
@main struct Forwarder {
  private static let ownProduct: String = "workbook"
  /// The executable that has the commands.
  private static let commandsProduct: String = "subcommands"

  /// This program, without symbolic links.
  private let executable: URL
  private let builder: PackageBuilder

  static func main() async {
    let environment: [String: String] = ProcessInfo.processInfo.environment
    if environment[PathScript.probeVariable] != nil { return print(PathScript.probeReply) }
    let arguments = Array(CommandLine.arguments.dropFirst())
    let directory = URL(fileURLWithPath: FileManager.default.currentDirectoryPath)
    let executable: URL =
      (Bundle.main.executableURL ?? URL(fileURLWithPath: CommandLine.arguments[0])).realPath
    let root: URL
    do {
      root = try WorkbookFolder.findRoot(from: directory, executable: executable)
    } catch {
      exitOutsideClone(error, arguments: arguments)
    }
    let builder = PackageBuilder(root: root, environment: environment, executable: executable)
    Interrupts.exitOnSignal { StatusLine.clear() }
    do {
      let forwarder = Forwarder(executable: executable, builder: builder)
      try CurrentProcess.exec(try await forwarder.destination(), arguments)
    } catch {
      Terminal.standardError.write("\(error)\n")
      exit(1)
    }
  }

  private static func exitOutsideClone(_ error: any Error, arguments: [String]) -> Never {
    guard arguments.first == "help" || arguments.contains("--help") || arguments.contains("-h")
    else {
      Terminal.standardError.write("\(error)\n")
      exit(1)
    }
    Terminal.standardOutput.write(
      "USAGE: workbook <subcommand>\n\nThis program runs the commands of the workbook that you're "
        + "in. To list them, change to the\nfolder that you cloned, and run `workbook --help`.\n")
    exit(0)
  }

  /// Returns the program to hand over to, after building it if necessary.
  private func destination() async throws -> URL {
    let script = PathScript(root: builder.root)
    guard let folder = builder.products else { return try await cloneProgram(script) }
    // The commands work without the script, as they must in a folder that's read-only.
    if !builder.isRelease { try? script.install(starting: executable) }
    return try await currentCommands(in: folder)
  }

  /// Returns the clone's own program, when this one was built somewhere else.
  private func cloneProgram(_ script: PathScript) async throws -> URL {
    if !builder.isRelease, let forwarder = script.forwarder, forwarder.path != executable.path {
      return script.file
    }
    announce("Building the workbook in \(builder.root.path.escapingControlCharacters).")
    let forwarder: URL = try await build(Self.ownProduct, with: builder)
    // SwiftPM can be set up to build outside the clone, and then this is the clone's own program.
    guard forwarder.realPath.path == executable.path else { return forwarder }
    return try await build(Self.commandsProduct, with: builder)
  }

  /// Returns the commands, or else a newer version of this program that will build them.
  private func currentCommands(in folder: URL) async throws -> URL {
    let toolchain = Toolchain(root: builder.root, environment: builder.environment)
    async let identity: Toolchain.Identity? = toolchain.identify()
    let sources: [String] = WorkbookFolder.sourceStamps(in: builder.root)
    var products = Products(builder, toolchain: await identity?.description, sources: sources)
    let reasons: [Products.Staleness] = [Self.commandsProduct, Self.ownProduct]
      .compactMap(products.staleness)
    guard let reason = reasons.first else { return folder.appending(path: Self.commandsProduct) }
    // If only the commands are out of date, an older version of this program has just said why.
    let isHandedOver: Bool = reasons == [.newSources] || reasons == [.newToolchain]
    announce(isHandedOver ? "Building the workbook's commands." : Self.notice(for: reason))
    let ownStamp: String? = FileStamp.stamp(forFile: executable.path)
    // The compiler's caches are full of the old path, and it rejects them with pages of errors.
    if reasons.contains(.moved) { try await builder.clean() }
    if reasons.contains(.newToolchain) || reasons.contains(.unrecorded) {
      try await products.builder.relocateProducts()
    }
    func upToDate(_ product: String) async throws -> URL {
      try await products.upToDate(product) { try await build(product, with: products.builder) }
    }
    let forwarder: URL = try await upToDate(Self.ownProduct)
    guard FileStamp.stamp(forFile: forwarder.path) == ownStamp else { return forwarder }
    return try await upToDate(Self.commandsProduct)
  }

  private static func notice(for reason: Products.Staleness) -> String {
    switch reason {
    case .missing: "Building the workbook's commands. The first build takes a few minutes."
    case .unrecorded, .replaced: "Checking that the workbook's commands are up to date."
    case .moved: "This folder has been moved or copied, so the workbook is being built again."
    case .newSources: "The workbook has changed, so its commands are being rebuilt."
    case .newToolchain:
      "Your Swift toolchain has changed, so the workbook's commands are being rebuilt."
    }
  }

  private func announce(_ message: String) { Terminal.standardError.write(message + "\n") }

  private func build(_ product: String, with builder: PackageBuilder) async throws -> URL {
    defer { StatusLine.clear() }
    let result = try await builder.build(product, onWait: announce, onProgress: StatusLine.show)
    let ownFiles = OwnFiles(root: builder.root, environment: builder.environment)
    switch result {
    case .success(let program):
      if product == Self.commandsProduct { await ownFiles.keepOriginals() }
      return program
    case .failure(let failure):
      let output: [String] = failure.lines.filter { !$0.hasPrefix("[") }
      let advice: String = await ownFiles.restoringAdvice() ?? PackageBuilder.advice
      throw WorkbookError(
        (output + ["The workbook itself failed to build. \(advice)"])
          .joined(separator: "\n"))
    }
  }
}
