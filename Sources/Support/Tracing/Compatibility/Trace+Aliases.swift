// In memory, a trace uses the current names. In a file, the released keys keep the released names.

/// A JSON object with some additional string values.
private struct ExtendedObject<Base: Encodable>: Encodable {
  enum Key: CodingKey { case faults, ruleID }

  let base: Base
  let additions: [Key: String]

  func encode(to encoder: any Encoder) throws {
    try base.encode(to: encoder)
    var container = encoder.container(keyedBy: Key.self)
    for (key, value) in additions { try container.encode(value, forKey: key) }
  }
}

extension Trace.Header {
  /// The header as it's stored. If the scenario was renamed, `faults` has its current name.
  var stored: some Encodable {
    var header = self
    header.scenario = Aliases.scenarios.released(scenario)
    return ExtendedObject(base: header, additions: header == self ? [:] : [.faults: scenario])
  }
}

extension Trace.Event {
  /// A `failed` event as it's stored, with the rule's current ID in `ruleID`.
  var storedFailure: some Encodable {
    var event = self
    event.detail = detail.map(Aliases.rules.released)
    return ExtendedObject(base: event, additions: detail.map { [.ruleID: $0] } ?? [:])
  }
}

extension Trace {
  /// Replaces the released names in a trace that was just decoded.
  mutating func resolveAliases() {
    header.scenario = Aliases.scenarios.current(header.scenario)
    for index in events.indices where events[index].kind == .failed {
      events[index].detail = events[index].detail.map(Aliases.rules.current)
    }
  }
}
