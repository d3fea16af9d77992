internal import Grading

extension Subcommand {
  static let rules = Subcommand(
    name: "rules", summary: "Shows the rules that a step is judged by.",
    usage: ["N.k", "N"],
    arguments: [
      .init("N.k", "a step, such as 4.4"), .init("N", "a chapter: the rules of all its steps"),
    ],
    examples: [.init("rules 4.4", "each rule of step 4.4, and where the paper has it")],
    exitCodes: .standardExitCodes
  ) { arguments, surroundings in
    let target = try arguments.selection()
    return try await RunnerClient(surroundings).show(
      ["rules", target.number], of: target.chapter, target: .solution,
      checkCommand: "check \(target.number)")
  }
}
