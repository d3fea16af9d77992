extension StringProtocol {
  /// The string without leading or trailing whitespace.
  package var trimmed: String { String(trimmingTrailingWhitespace.drop { $0.isWhitespace }) }

  package var trimmingTrailingWhitespace: String {
    var text = self[...]
    while text.last?.isWhitespace == true { text.removeLast() }
    return String(text)
  }
}

extension String {
  /// The last component of this path.
  package var fileName: Substring { split(separator: "/").last ?? "" }
}

extension Sequence where Element: Hashable {
  /// The elements in their original order, without duplicates.
  package var unique: [Element] {
    var seen: Set<Element> = []
    return filter { seen.insert($0).inserted }
  }
}

extension Array where Element: CustomStringConvertible {
  /// Returns the elements as a list in a sentence, such as "3.1, 3.2 and 3.3".
  package func joined(conjunction: String) -> String {
    guard let last, count > 1 else { return first?.description ?? "" }
    return dropLast().map(\.description).joined(separator: ", ") + " \(conjunction) \(last)"
  }
}

/// Runs `body` to its end, even if the calling task is canceled.
package func withoutCancellation<Value: Sendable>(
  _ body: @escaping @Sendable () async throws -> Value
) async throws -> Value {
  try await Task(operation: body).value
}

extension Result where Failure == any Error {
  /// Captures the outcome of an asynchronous closure, so that the caller can clean up first.
  package init(catching body: () async throws -> Success) async {
    do { self = .success(try await body()) } catch { self = .failure(error) }
  }
}
