/// The toolchain that recorded the tour and the generated figures.
///
/// A run depends on where the compiler and the runtime put executor hops. One more hop can elect
/// another leader, so anywhere else, a recording can differ from a new run without being stale.
/// `.ci/run` fails on any other toolchain, so that an upgrade can't end the comparisons unnoticed.
enum RecordingToolchain {
  #if os(Linux) && compiler(>=6.3.1) && !compiler(>=6.3.2) && DEBUG && !RESCHEDULED
    static let isCurrent: Bool = true
  #else
    static let isCurrent: Bool = false
  #endif
}
