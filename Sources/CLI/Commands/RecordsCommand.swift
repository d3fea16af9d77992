internal import Curriculum
internal import Foundation
internal import Grading
internal import Platform

extension Subcommand {
  static let records = Subcommand(
    name: "records", summary: "Shows what a server of yours has saved, read by your own code.",
    usage: ["FOLDER [--solution]"],
    arguments: [.init("FOLDER", "a server's folder, such as .workbook/cluster/S1")],
    options: [.init("--solution", "read by the reference instead")],
    examples: [
      .init("records .workbook/finale/S1", "what S1 had saved when `finale --chapter 5` ended")
    ],
    exitCodes: [
      .init("0", "the files can be read to their end"),
      .init("1", "one is damaged, or something stood in the way"), .usageError,
    ],
    notes: [
      "Each record stands behind its place in the file. The end may be torn, by a power cut or by "
        + "`kill -9`: a server cuts that off when it starts. Nothing is changed here.",
      "Of a snapshot it shows up to which entry it reaches, and how many bytes the store has "
        + "there.",
    ]
  ) { arguments, surroundings in
    guard let path = arguments.positionals.first else {
      throw UsageError("'records' needs a server's folder, such as .workbook/cluster/S1.")
    }
    let folder = URL(fileURLWithPath: path)
    guard let chapter = chapter(ofServerIn: folder) else {
      throw WorkbookError(
        "\(path) is no folder of a server that saves by itself. There is one for each server after "
          + "`\(Subcommand.invocation("cluster --chapter \(Curriculum.withDisks[0].number)"))`.")
    }
    return try await RunnerClient(surroundings).show(
      ["records", "\(chapter.number)", "--in", folder.path], of: chapter,
      target: arguments.gradingTarget)
  }

  /// The host leaves a note in each folder that says whose it is: "S1 of chapter 5".
  private static func chapter(ofServerIn folder: URL) -> Chapter? {
    let note = folder.appendingPathComponent(".owner")
    guard let owner = try? String(contentsOf: note, encoding: .utf8) else { return nil }
    return Curriculum.withDisks.first { owner.hasSuffix(" of chapter \($0.number)") }
  }
}
