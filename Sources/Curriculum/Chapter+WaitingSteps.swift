package import Grading

extension Chapter {
  /// For each step that can pass "so far", the later steps whose code its remaining checks need.
  ///
  /// The commands don't link the graders, so this repeats what their checks declare with `needing`.
  private static let neededSteps: [StepID: [StepID]] = [
    "3.1": ["3.2", "3.3", "3.4", "3.5"], "3.2": ["3.3", "3.4", "3.5"], "3.3": ["3.4", "3.5"],
    "3.4": ["3.5"],
    "4.1": ["4.2", "4.3", "4.4", "4.5", "4.6", "4.7"], "4.2": ["4.3", "4.4", "4.5", "4.6", "4.7"],
    "4.3": ["4.4", "4.5", "4.6", "4.7"], "4.4": ["4.5", "4.6", "4.7"], "4.5": ["4.6", "4.7"],
    "4.6": ["4.7"],
    "9.7": ["9.9"],
    "10.1": ["10.2"], "10.2": ["10.3", "10.4"], "10.7": ["10.8"],
  ]

  /// Returns the earlier steps that have checks that can't run until `step` is written.
  package func steps(waitingFor step: Step) -> [Step] {
    steps.filter { Self.neededSteps[$0.id]?.contains(step.id) == true }
  }
}
