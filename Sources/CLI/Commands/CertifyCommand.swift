extension Subcommand {
  /// Implemented by the program `tools`.
  static let certify = Subcommand(
    name: "certify",
    summary: "Tests the graders: they must reject known bugs and accept correct solutions.",
    usage: [
      "N.k", "[N] [--only NAME | --sample K [--seed S] | --record]",
      "[N] --changed [--sample K [--seed S]] [--seconds S]",
      "[N] --generate [--sample K [--seed S] | --only ID] [--list]", "[N] --generate --record",
    ],
    arguments: [
      .init("N", "a chapter (default: all chapters)"),
      .init("N.k", "one step's checks, on its mutants, the chapter's variants and the reference"),
    ],
    options: [
      .init("--only NAME", "only this mutant or variant, or the generated mutant with this ID"),
      .init("--sample K", "only K entries, chosen at random"),
      .init("--seed S", "the seed that chooses the sample (default: 1)"),
      .init("--changed", "the sample, then each step that has changed since the last full run"),
      .init("--seconds S", "with --changed, stop after S seconds and list the steps that are left"),
      .init("--generate", "use mutants that are generated from the solutions"),
      .init("--list", "list the generated mutants without grading them"),
      .init("--record", "write the results of whole chapters to Solutions/FIGURES.md"),
    ],
    examples: [
      .init("certify 4.5", "after changing the checks of step 4.5"),
      .init("certify 1", "all of Tests/Mutants/01-Tasks.md"),
      .init("certify --only reads-at-once", "one entry"),
      .init("certify --changed --sample 20 --seed 7", "twenty entries, and what has changed"),
      .init("certify 3 --generate", "every small change to chapter 3's solution"),
    ],
    exitCodes: [
      .init(
        "0",
        "every mutant was killed at its step by its rule, and every variant was accepted; every "
          + "generated mutant was killed, doesn't compile or is listed as equivalent"),
      .init("1", "an entry failed, or the command couldn't run"), .usageError, .interrupted,
    ],
    notes: [
      "Results are cached by content in .build/certify, so an interrupted run resumes where it "
        + "stopped, and editing a comment line invalidates nothing. To start over, delete "
        + "that folder.",
      "Your own files are only read, but they have to compile. In the matrix, ✓ is a step that "
        + "passed, ✗ one that failed, and · one that wasn't graded.",
      "A generated mutant is killed if any step of its chapter rejects it. One that doesn't "
        + "compile is stillborn and doesn't count. A survivor is shown with its change, unless "
        + "Tests/Mutants/equivalent.md explains why it's correct.",
    ]
  )
}
