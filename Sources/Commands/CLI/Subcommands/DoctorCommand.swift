internal import Feedback
internal import Foundation
internal import Grading
internal import Platform

extension Subcommand {
  static let doctor = Subcommand(
    name: "doctor", summary: "Check that this machine is ready for the workbook.",
    usage: ["[--all]"],
    options: [.init("--all", "Also run every chapter's solution, the finale, and the tests.")],
    examples: [
      .init("doctor", "Check the machine and chapter 1."),
      .init("doctor --all", "Check every chapter. The first run builds them all."),
    ],
    exitCodes: .codes(
      success: "The machine is ready. Any warnings are marked with !.",
      failure: "The machine isn't ready. Problems are marked with ✗.") + [.interrupted],
    notes: [
      "This grades sample code and never touches your files. The reference solution must pass, and "
        + "three deliberate bugs must be reported on the right lines. It also runs one sample "
        + "test with `swift test`.",
      "The report is also saved to .workbook/doctor.txt, along with the output of any program that "
        + "failed. Send that file when you ask for help, but read it first: it contains version "
        + "numbers, the names of your processor and operating system, and paths, with your home "
        + "folder replaced by ~.",
    ],
    maxPositionals: 0
  ) { arguments, context in
    let console = context.console
    var report = DoctorReport(home: FileManager.default.homeDirectoryForCurrentUser)
    func record(_ diagnosis: Diagnosis) {
      report.diagnoses.append(diagnosis)
      console.write(report.lines(for: diagnosis, style: console.style))
    }
    for diagnosis in await SystemInfo.collect(in: context).diagnoses { record(diagnosis) }
    if let edits = await EditedSolutions(of: context.chapters, context: context) {
      record(Diagnosis("solutions", .warning, edits.problem, remedy: edits.remedy))
    }
    if report.isReady {
      // The self-test needs a compiler and a writable folder.
      do {
        try await SelfTest(context: context).run(all: arguments.has("--all"), report: record)
      } catch let error as WorkbookError {
        record(
          Diagnosis("grading", .error, "The self-test couldn't run.", remedy: error.description))
      }
    }
    let path = ".workbook/doctor.txt"
    let isSaved = (try? context.write(report.text, to: path)) != nil
    console.write()
    console.writeWrapped("This machine \(report.isReady ? "is" : "isn't") ready.", indent: 0)
    if isSaved, !report.isAllOK {
      console.writeWrapped(
        "This report is saved in \(path), along with the output of any program that failed. Send "
          + "it along if you ask for help.", indent: 0)
    }
    if report.isReady { console.write(context.pathAdvice) }
    return report.isReady ? 0 : 1
  }
}

extension CommandContext {
  /// The line that puts `workbook` on the `PATH`, after an explanation.
  var pathAdvice: [String] {
    let script = PathScript(root: root)
    let folder: String = script.folder.path
    // The PATH can't hold a colon, and a control character couldn't be pasted.
    guard script.forwarder != nil, !folder.contains(":"), folder == folder.escapingControlCharacters
    else { return [] }
    let profile: String = "~/.zshrc, or ~/.bashrc if you use bash"
    let advice: String =
      if script.isReachable(from: currentDirectory, environment: environment) {
        "`workbook` is on your PATH. If it's missing in a new terminal, add this line to "
          + "\(profile):"
      } else {
        "`workbook` starts sooner than `swift run workbook`. To put it on your PATH, run this "
          + "line. To keep it there, also add the line to \(profile):"
      }
    return [""] + console.style.wrapped(advice, indent: 0)
      + ["  export PATH=\(folder.shellQuoted):\"$PATH\""]
  }
}
