internal import Foundation

/// What was measured, how it came out, and what is wanted.
struct Figure: Encodable {
  /// A number, with its unit.
  struct Value: Encodable {
    let number: Double
    let unit: String
    /// Which one it is, where a figure has several.
    var label: String?
    /// How many digits are shown behind the point.
    var digits = 0

    private enum CodingKeys: String, CodingKey {
      case label
      case number = "value"
      case unit
    }
  }

  /// What the first value is to keep to, in its unit.
  enum Limit: Hashable {
    case under(Double)
    case atMost(Double)
    case atLeast(Double)
  }

  let name: String
  let values: [Value]
  /// What is wanted, in words, and whether it is so; nil where a figure is shown and not judged.
  private(set) var wanted: String?
  private(set) var isMet: Bool?

  init(_ name: String, _ values: Value..., wanted limit: Limit? = nil) {
    self.name = name
    self.values = values
    guard let limit, let first = values.first else { return }
    let (words, number, isMet) =
      switch limit {
      case .under(let most): ("under", most, first.number < most)
      case .atMost(let most): ("at most", most, first.number <= most)
      case .atLeast(let least): ("at least", least, first.number >= least)
      }
    wanted = "\(words) \(Value(number: number, unit: first.unit, digits: first.digits))"
    self.isMet = isMet
  }

  var measured: String { values.map(\.description).joined(separator: ", ") }
}

extension Figure.Value: CustomStringConvertible {
  var description: String {
    (label.map { "\($0): " } ?? "") + String(format: "%.\(digits)f", number) + " \(unit)"
  }

  static func seconds(_ time: Duration) -> Self {
    Self(number: time.inSeconds, unit: "s", digits: 2)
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
