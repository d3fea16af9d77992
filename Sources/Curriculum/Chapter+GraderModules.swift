package import Grading

extension Chapter {
  /// The modules in the chapter's runner that can affect a verdict, other than the learner's.
  ///
  /// `GraderCache` and `certify` both key their results on these. The manifest can't share code
  /// with the package, and scanning the imports would slow down every step, so `ManifestTests`
  /// compares this list with the runner's dependencies.
  package var graderModules: [String] {
    var modules: [String] = [
      "Raft", "Contracts", "Platform", "SwiftSource", "Simulator", "Tracing", "Grading",
      "Curriculum", "RunnerCore", "Curriculum\(folder.prefix(2))", "Solution\(folder.prefix(2))",
    ]
    if number >= 3 { modules += ["Linearizability", "RaftTesting", "RaftChecks"] }
    if number == 4 { modules += ["Curriculum03", "Puzzles"] }
    if [4, 5, 9, 10].contains(number) { modules.append("ServerHistories") }
    return modules
  }
}
