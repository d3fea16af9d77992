internal import Foundation
internal import Grading
internal import Platform

extension Subcommand {
  static let doctor = Subcommand(
    name: "doctor", summary: "Says whether this machine is ready for the workbook.",
    usage: ["[--all]"],
    options: [
      .init("--all", "try every chapter's reference, the tests and the finale as well")
    ],
    examples: [
      .init("doctor", "the machine, and chapter 1"),
      .init("doctor --all", "every chapter: the first time, all of them are built"),
    ],
    exitCodes: [
      .init("0", "ready, maybe with something to know, which is marked with !"),
      .init("1", "not ready: what is marked with ✗ says what to do"), .usageError, .interrupted,
    ],
    notes: [
      "It grades sample code and never touches your files: the "
        + "reference has to pass, and three mistakes have to be told at their lines.",
      "What it says also goes to .workbook/doctor.txt, with what failed programs printed. If you "
        + "ask somebody for help, send that file, and read it before: it has versions, the names "
        + "of the processor and the system, and paths, in which ~ is your home folder.",
    ],
    maxPositionals: 0
  ) { arguments, surroundings in
    let screen = surroundings.console
    var report = DoctorReport(home: FileManager.default.homeDirectoryForCurrentUser)
    func tell(_ diagnosis: Diagnosis) {
      report.diagnoses.append(diagnosis)
      screen.write(report.lines(for: diagnosis, style: screen.style))
    }
    for diagnosis in await SystemInfo.collect(in: surroundings).diagnoses { tell(diagnosis) }
    if report.isReady {
      // Without a compiler or a folder to build in, there is nothing to try.
      do {
        try await SelfTest(surroundings).run(all: arguments.has("--all"), report: tell)
      } catch let trouble as WorkbookError {
        tell(Diagnosis("grading", .error, "cannot be tried.", remedy: trouble.description))
      }
    }
    let path = ".workbook/doctor.txt"
    let isWritten = (try? surroundings.write(report.text, to: path)) != nil
    screen.write()
    screen.writeWrapped(
      report.isReady ? "This machine is ready." : "This machine is not ready.", indent: 0)
    if isWritten, !report.isAllOK {
      screen.writeWrapped(
        "All this is in \(path), with what failed programs printed: a text that you can read, and "
          + "send to somebody who helps.", indent: 0)
    }
    return report.isReady ? 0 : 1
  }
}
