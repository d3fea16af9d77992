internal import Foundation

/// One row of the report: a measurement and its target, if it has one.
struct Metric: Encodable {
  struct Value: Encodable {
    let number: Double
    let unit: String
    /// A name such as "p99", for metrics with several values.
    var label: String?
    /// The number of decimal places to show.
    var digits = 0

    private enum CodingKeys: String, CodingKey {
      case label, unit
      case number = "value"
    }
  }

  /// A target for the first value, in that value's unit.
  ///
  /// Only sizes and ratios get targets, because times and rates depend on the machine.
  enum Target: Hashable {
    case under(Double)
    case atMost(Double)
  }

  let name: String
  let values: [Value]
  /// The target's description, and whether it was met. Both are nil if there is no target.
  private(set) var wanted: String?
  private(set) var isMet: Bool?
  /// The title of the table in which `bench --record` publishes the metric, if it does.
  let table: String?

  private enum CodingKeys: CodingKey { case name, values, wanted, isMet }

  init(_ name: String, _ values: Value?..., target: Target? = nil, table: String? = nil) {
    self.name = name
    self.values = values.compactMap { $0 }
    self.table = table
    guard let target, let first = self.values.first else { return }
    let (comparison, number, isMet) =
      switch target {
      case .under(let bound): ("under", bound, first.number < bound)
      case .atMost(let bound): ("at most", bound, first.number <= bound)
      }
    wanted = "\(comparison) \(Value(number: number, unit: first.unit, digits: first.digits))"
    self.isMet = isMet
  }

  /// Returns a count of errors, which is recorded only if there were any.
  static func errors(_ name: String, count: Int) -> Metric {
    Metric(name, Value(number: Double(count), unit: ""), table: count > 0 ? "Errors" : nil)
  }

  var formattedValues: String { values.map(\.description).joined(separator: ", ") }
}

extension Metric.Value: CustomStringConvertible {
  var figure: String { String(format: "%.\(digits)f", number) }

  /// The title of the value's column in a table, so that no column mixes units or baselines.
  var column: String {
    let titles = ["s": "Seconds", "µs": "Microseconds", "per second": "Per second", "": "Count"]
    return titles[unit, default: unit] + (label.map { " (\($0))" } ?? "")
  }

  var description: String {
    (label.map { "\($0): " } ?? "") + figure
      + (unit.isEmpty || unit.hasPrefix("×") ? unit : " \(unit)")
  }

  /// Returns a ratio such as "4.5×", or "0.4× Redis" if the `reference` is named.
  static func ratio(_ number: Double, to reference: String? = nil, digits: Int = 1) -> Self {
    Self(number: number, unit: reference.map { "× \($0)" } ?? "×", digits: digits)
  }

  static func rate(_ perSecond: Double) -> Self { Self(number: perSecond, unit: "per second") }

  static func seconds(_ time: Duration, label: String? = nil, digits: Int = 2) -> Self {
    Self(number: time.inSeconds, unit: "s", label: label, digits: digits)
  }

  static func milliseconds(_ number: Double, label: String? = nil) -> Self {
    Self(number: number, unit: "ms", label: label, digits: 1)
  }

  static func megabytes(_ bytes: Int) -> Self {
    Self(number: Double(bytes) / 1_000_000, unit: "MB")
  }

  static func milliseconds(_ time: Duration) -> Self { milliseconds(time.inSeconds * 1_000) }
}

extension Duration {
  var inSeconds: Double { self / .seconds(1) }
}

extension Array where Element: Comparable {
  var median: Element { sorted()[count / 2] }
}
