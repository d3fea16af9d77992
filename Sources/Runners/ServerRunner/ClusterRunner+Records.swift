internal import Contracts
internal import Foundation
internal import Grading
internal import Networking
internal import RunnerCore

extension ClusterRunner {
  /// Lists the records in a server's files, as parsed by the chapter's own code.
  ///
  /// Exits with 1 if a file can't be read to the end.
  static func listRecords(_ arguments: [String]) -> Never {
    guard let request = RunnerRequest(arguments), let folder = request.options[.folder] else {
      fail("USAGE: runner records N --in FOLDER [--subject learner|solution]", code: 64)
    }
    guard let server = chapter.state(request.target) as? any DisksContract.Type else {
      fail("Chapter \(request.chapter) servers don't manage their own files.", code: 69)
    }
    do {
      let loop = try EventLoop()
      Task(executorPreference: loop) {
        do {
          let isIntact = try await server.listFiles(in: URL(fileURLWithPath: folder)) { print($0) }
          exit(isIntact ? 0 : 1)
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
