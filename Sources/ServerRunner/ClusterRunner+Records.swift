internal import Contracts
internal import Foundation
internal import Grading
internal import Networking
internal import RunnerCore
internal import Server

extension ClusterRunner {
  /// Lists what stands in a server's files, as the chapter's own code reads them. Exits with 1
  /// where a file cannot be read to its end.
  ///
  /// - Parameter words: the chapter's number, and then options with their values: `--in FOLDER`,
  ///   and `--subject`.
  static func listRecords(_ words: [String]) -> Never {
    func value(_ option: String) -> String? {
      words.firstIndex(of: option).flatMap { words.dropFirst($0 + 1).first }
    }
    guard let folder = value("--in"),
      let subject = GradingTarget(rawValue: value("--subject") ?? "learner")
    else { fail("usage: runner records N --in FOLDER [--subject learner|solution]", code: 64) }
    guard let server = chapter.state(subject) as? any DisksChapter.Type else {
      fail("The host saves for the servers of chapter \(words.first ?? "?").", code: 69)
    }
    do {
      let loop = try EventLoop()
      Task(executorPreference: loop) {
        do {
          let isWhole = try await server.listFiles(in: URL(fileURLWithPath: folder)) { print($0) }
          exit(isWhole ? 0 : 1)
        } catch {
          fail("\(error)", code: 74)
        }
      }
      loop.run()
      exit(0)
    } catch {
      fail("\(error)", code: 71)
    }
  }
}
