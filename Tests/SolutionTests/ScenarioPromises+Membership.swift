extension ScenarioPromise {
  /// The promises of chapter 10.
  static let membership: [ScenarioPromise] = []
}
