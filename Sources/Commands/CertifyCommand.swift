extension Subcommand {
  static let certify = Subcommand(
    name: "certify",
    summary: "Grades the graders: known mistakes must be found, right answers not.",
    usage: [
      "[N] [--only NAME | --sample K [--seed S]] [--record]",
      "[N] --generate [--sample K [--seed S] | --only ID] [--list]",
      "[N] --generate --record",
    ],
    arguments: [.init("N", "a chapter; without it, all of them")],
    options: [
      .init("--only", "NAME", "this one mutant or variant, or the generated one of this id"),
      .init(
        "--sample", "K",
        "of chapters that have not changed since they were recorded, no more than K; of the "
          + "generated ones, K in all"),
      .init("--seed", "S", "the seed of the sample; without it, 1"),
      .init("--generate", nil, "mutants made from the solutions, by operators"),
      .init("--list", nil, "show the generated ones, and grade none"),
      .init("--record", nil, "put what came of whole chapters in Solutions/FIGURES.md"),
    ],
    examples: [
      .init("certify 1", "all of Tests/Mutants/01-Tasks.md"),
      .init("certify --only reads-at-once", "one entry"),
      .init("certify --sample 20 --seed 7", "what has changed, and twenty entries of the rest"),
      .init("certify 3 --generate", "every small change to chapter 3's solution"),
      .init("certify --generate --sample 20 --seed 7", "twenty of those of all chapters"),
    ],
    exits: [
      .init(
        "0",
        "every mutant is killed at its step by its rule, and every variant accepted; every "
          + "generated one is killed at any step, stillborn or known to be right"),
      .init("1", "one is not, or something stood in the way"),
      .init("2", "the command line could not be understood"), .init("130", "stopped with Ctrl-C"),
    ],
    notes: [
      "All mutants of a chapter are built at once, and each step of each is judged by itself. Your "
        + "files are only read, but they have to compile. In the matrix, ✓ is a step that passed, "
        + "✗ one that did not, · one that was not judged.",
      "A generated mutant is killed if any step of its chapter refuses it; its own is asked "
        + "first. One that does not compile is stillborn, and counts for nothing. One that "
        + "survives is shown with its change, unless Tests/Mutants/equivalent.md says why it is "
        + "right.",
    ]
  )
}
