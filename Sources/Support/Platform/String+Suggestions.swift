extension String {
  /// Returns a sentence such as " Did you mean 'check'?", or an empty string if nothing is close.
  package func suggestion(among candidates: [String]) -> String {
    closestMatch(among: candidates).map { " Did you mean '\($0)'?" } ?? ""
  }

  /// Returns the closest candidate within two edits, or within one edit if this string is short.
  package func closestMatch(among candidates: [String]) -> String? {
    let limit = Swift.min(2, Swift.max(1, count / 2))
    return candidates.map { (word: $0, distance: Self.editDistance(self, $0)) }
      .filter { $0.distance <= limit }
      .min { $0.distance < $1.distance }?.word
  }

  private static func editDistance(_ first: String, _ second: String) -> Int {
    let (a, b) = (Array(first), Array(second))
    var rows = [Array(0...b.count)]
    for i in 0..<a.count {
      var row = [i + 1]
      for j in 0..<b.count {
        var best = Swift.min(rows[i][j + 1] + 1, row[j] + 1, rows[i][j] + (a[i] == b[j] ? 0 : 1))
        if i > 0, j > 0, a[i] == b[j - 1], a[i - 1] == b[j] {
          best = Swift.min(best, rows[i - 1][j - 1] + 1)
        }
        row.append(best)
      }
      rows.append(row)
    }
    return rows[a.count][b.count]
  }
}
