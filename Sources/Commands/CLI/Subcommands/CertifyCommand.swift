extension Subcommand {
  /// The syntax and help of `certify`, which `tools` implements.
  static let certify = Subcommand(
    name: "certify", summary: "Test that the graders reject known bugs and accept correct code.",
    usage: [
      "<step>", "[<chapter>] --quick", "[<chapter>] [--only <name> | --sample <n> [--seed <seed>]]",
      "[<chapter>] --generate [--sample <n> [--seed <seed>] | --only <id>] [--list]",
      "[<chapter>] --generate --explained",
      "[<chapter> | <step>] --engines [--only <name> | --sample <n> [--seed <seed>]]",
      "[<chapter> | <step>] --experiments [--only <name>]",
    ],
    arguments: [
      .init("<chapter>", "The chapter to certify. (default: all chapters)"),
      .init(
        "<step>", "A step to test on its mutants, the chapter's variants, and the solution."),
    ],
    options: [
      .init("--quick", "Grade each mutant on its own step, and nothing else."),
      .init("--only <name>", "Grade only the mutant or variant with this name or generated ID."),
      .init("--sample <n>", "Grade a random sample of this many entries."),
      .init("--seed <seed>", "The random seed for the sample. (default: 1)"),
      .init("--engines", "Turn off the scripted checks, and count what the generated ones catch."),
      .init("--experiments", "Run only the commands that the chapters tell learners to try."),
      .init("--generate", "Use mutants generated from the solutions."),
      .init("--explained", "With --generate, use only the mutants that equivalent.md lists."),
      .init("--list", "List the generated mutants without grading them."),
    ],
    examples: [
      .init("certify 4.5", "Test the checks of step 4.5 after changing them."),
      .init("certify --quick", "Check that every known bug is still caught."),
      .init("certify 1", "Grade everything in Tests/Mutants/01-Tasks.md."),
      .init("certify --only reads-concurrently", "Grade one entry."),
      .init("certify 3 --generate", "Grade every small mutation of chapter 3's solution."),
    ],
    exitCodes: .codes(
      success:
        "Every mutant was killed by its rule and every variant was accepted. With --generate, "
        + "every mutant was killed, doesn't compile, or is listed as equivalent.",
      failure: "An entry failed, or an error occurred.") + [.interrupted],
    notes: [
      "Results are cached by content in .build/certify, so an interrupted run resumes where it "
        + "stopped, and editing a comment doesn't invalidate the cache. To start over, delete "
        + "that folder.",
      "--quick leaves out the variants, the experiments, each mutant's earlier steps, and locating "
        + "its bug. It can't tell you whether a correct answer is rejected.",
      "Your own files aren't used. In the matrix, ✓ marks a passed step, ✗ a failed step, and · a "
        + "step that wasn't graded.",
      "A generated mutant is killed if any step of its chapter rejects it. A mutant that doesn't "
        + "compile is stillborn and doesn't count. Each survivor is shown with its mutation, "
        + "unless Tests/Mutants/equivalent.md explains why it passes.",
    ]
  ) { _, _ in throw ExecutableRequired.tools }
}
