/// Operators that delete, negate or reorder statements and conditions.
extension MutationOperator {
  /// Returns "drop-recheck" if the check follows an `await`, and so rechecks the state.
  private static func kind(ofDropping check: Range<Int>, in body: FunctionBody) -> String? {
    body.contains("await", in: 0..<check.lowerBound) ? "drop-recheck" : nil
  }

  static let dropGuard = MutationOperator(name: "drop-guard") { body in
    body.conditionLists.filter { $0.keyword == "guard" }.map { list in
      body.change(list.statement, to: "", kind: kind(ofDropping: list.statement, in: body))
    }
  }

  /// Deletes one of several conditions.
  static let dropConjunct = MutationOperator(name: "drop-conjunct") { body in
    body.conditionLists.flatMap { list -> [FunctionBody.Change] in
      let parts = list.conditions
      guard parts.count > 1 else { return [] }
      return parts.indices.map { index in
        let kind = kind(ofDropping: parts[index], in: body)
        // Replace this condition and its neighbor with just the neighbor.
        let neighbor = index + 1 < parts.count ? index + 1 : index - 1
        let span = parts[min(index, neighbor)].lowerBound..<parts[max(index, neighbor)].upperBound
        return body.change(span, to: body.source(parts[neighbor]), kind: kind)
      }
    }
  }

  /// Replaces an `if` statement's only condition with `true`.
  static let alwaysTrue = MutationOperator(name: "always") { body in
    body.conditionLists.filter { $0.keyword == "if" && $0.conditions.count == 1 }
      .map(\.conditions[0]).filter(body.isExpression).map { body.change($0, to: "true") }
  }

  /// Negates a condition, unless `comparison` already makes the same change.
  static let negate = MutationOperator(name: "negate") { body in
    let expressions = body.conditionLists.flatMap(\.conditions).filter(body.isExpression)
    return expressions.filter { !body.isEqualityTest($0) }.map {
      body.lexemes[$0.lowerBound].text == "!" && !body.isCompound($0)
        ? body.change($0, to: body.source($0.dropFirst()))
        : body.change($0, to: "!(\(body.source($0)))")
    }
  }

  /// Moves a check ahead of the `await` that it should follow.
  static let earlyCheck = MutationOperator(name: "early-check") { body in
    body.conditionLists.flatMap { list in
      zip(list.conditions, list.conditions.dropFirst()).filter { awaited, check in
        body.contains("await", in: awaited) && !body.contains("await", in: check)
      }.map { awaited, check in
        let span = awaited.lowerBound..<check.upperBound
        return body.change(span, to: "\(body.source(check)), \(body.source(awaited))")
      }
    }
  }

  static let dropAssignment = MutationOperator(name: "drop-assignment") { body in
    body.statements.filter(body.isAssignment).map { body.change($0, to: "") }
  }

  static let dropCall = MutationOperator(name: "drop-call") { body in
    body.statements.filter { statement in
      let first = body.lexemes[statement.lowerBound]
      return first.isWord && !FunctionBody.keywords.contains(first.text)
        && !body.isAssignment(statement)
        && [")", "}"].contains(body.lexemes[statement.upperBound - 1].text)
    }.map { body.change($0, to: "") }
  }

  static let dropJump = MutationOperator(name: "drop-jump") { body in
    body.statements.filter { ["continue", "break"].contains(body.lexemes[$0.lowerBound].text) }
      .map { body.change($0, to: "") }
  }

  static let dropOperand = MutationOperator(name: "drop-operand") { body in
    body.lexemes.indices.filter { ["&&", "||"].contains(body.lexemes[$0].text) }
      .flatMap { index -> [FunctionBody.Change] in
        let lowerPrecedence: Set<String> = body.lexemes[index].text == "&&" ? ["&&", "||"] : ["||"]
        let stops = lowerPrecedence.union(FunctionBody.expressionDelimiters)
        guard let left = body.operand(before: index, stops: stops),
          let right = body.operand(after: index, stops: stops)
        else { return [] }
        let span = left.lowerBound..<right.upperBound
        return [right, left].map { body.change(span, to: body.source($0)) }
      }
  }
}

extension FunctionBody {
  /// Keywords that begin a statement other than a call or an assignment.
  fileprivate static let keywords: Set<String> = [
    "if", "guard", "while", "for", "switch", "case", "default", "do", "defer", "repeat", "return",
    "throw", "break", "continue", "let", "var", "async", "func",
  ]

  /// Tokens that end an operand of `&&` or `||` on either side.
  fileprivate static let expressionDelimiters: Set<String> = [
    ",", "=", "?", ":", "{", "else", "return", "if", "guard", "while", "in",
  ]

  fileprivate func isAssignment(_ statement: Range<Int>) -> Bool {
    let first = lexemes[statement.lowerBound]
    guard first.text != "_", !Self.keywords.contains(first.text) else { return false }
    let equals = nextIndex(from: statement.lowerBound) {
      ["=", "+=", "-=", "*=", "/="].contains(lexemes[$0].text) && isBinary($0)
    }
    return equals.map { $0 < statement.upperBound } ?? false
  }
}
