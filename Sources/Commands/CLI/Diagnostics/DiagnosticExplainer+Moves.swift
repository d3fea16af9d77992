extension DiagnosticExplainer {
  /// Advice for a list of puzzle moves.
  var moveAdvice: String? {
    guard chapter == 4 else { return nil }
    let moves: [String] = ["elect", "write", "replicate"]
    // Without a comma, Swift takes the next move for a method of the previous one.
    if moves.contains(where: { mentions("enum case '\($0)' cannot be used as an instance member") })
    {
      return "A comma is missing between two moves. Put a `,` after each one."
    }
    guard moves.contains(where: { line.contains(".\($0)(") }),
      let number = message.firstMatch(of: /cannot find '[Ss](\d)' in scope/)?.1
    else { return nil }
    return "In code, a server is just its number. Write `\(number)`."
  }
}
