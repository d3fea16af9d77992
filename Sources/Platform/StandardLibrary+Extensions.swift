extension StringProtocol {
  /// The string without leading or trailing whitespace.
  package var trimmed: String { String(trimmingTrailingWhitespace.drop(while: \.isWhitespace)) }

  package var trimmingTrailingWhitespace: String {
    var text = self[...]
    while text.last?.isWhitespace == true { text.removeLast() }
    return String(text)
  }
}

extension Sequence where Element: Hashable {
  /// The elements in their original order, without duplicates.
  package var unique: [Element] {
    var seen: Set<Element> = []
    return filter { seen.insert($0).inserted }
  }
}

extension Result where Failure == any Error {
  /// Captures the outcome of an asynchronous closure, so that the caller can clean up first.
  package init(catching body: () async throws -> Success) async {
    do { self = .success(try await body()) } catch { self = .failure(error) }
  }
}
