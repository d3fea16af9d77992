/// A common kind of bug, and a function that finds every place to introduce it.
struct MutationOperator: Sendable {
  let name: String
  let changes: @Sendable (FunctionBody) -> [FunctionBody.Change]

  /// All operators. If several operators make the same change, the first operator's name is used.
  static let all = [
    comparison, dropGuard, dropConjunct, alwaysTrue, negate, earlyCheck, dropAssignment, dropCall,
    dropJump, swapArguments, offByOne, logic, dropOperand, boolean, minMax, arithmetic,
  ]

  /// Returns an operator that replaces single lexemes according to a table.
  private static func substitution(
    _ name: String, _ table: [String: [String]],
    where applies: @escaping @Sendable (FunctionBody, Int) -> Bool = { _, _ in true }
  ) -> MutationOperator {
    MutationOperator(name: name) { body in
      body.lexemes.indices.flatMap { index in
        applies(body, index)
          ? (table[body.lexemes[index].text] ?? []).map { body.change(index, to: $0) } : []
      }
    }
  }

  /// Reverses a comparison or shifts its boundary, including in calls like `sorted(by: >)`.
  static let comparison = substitution(
    "comparison",
    [
      "==": ["!="], "!=": ["=="], "<": ["<=", ">"], "<=": ["<", ">="], ">": [">=", "<"],
      ">=": [">", "<="],
    ]
  ) { body, index in
    body.isBinary(index) || (body.text(at: index - 1) == ":" && body.text(at: index + 1) == ")")
  }

  static let logic = substitution("logic", ["&&": ["||"], "||": ["&&"]]) { $0.isBinary($1) }

  static let boolean = substitution("boolean", ["true": ["false"], "false": ["true"]])

  static let minMax = substitution("min-max", ["min": ["max"], "max": ["min"]]) { body, index in
    body.text(at: index + 1) == "("
  }

  static let arithmetic = substitution(
    "arithmetic", ["+": ["-"], "-": ["+"], "*": ["/"], "/": ["*"], "+=": ["-="], "-=": ["+="]]
  ) { $0.isBinary($1) }

  /// Changes a number by one, or drops or doubles a `.next` or `.previous`.
  static let offByOne = MutationOperator(name: "off-by-one") { body in
    body.lexemes.indices.flatMap { index -> [FunctionBody.Change] in
      let lexeme = body.lexemes[index]
      let isMember = body.text(at: index - 1) == "."
      if ["next", "previous"].contains(lexeme.text), isMember {
        return [
          body.change(index - 1..<index + 1, to: ""),
          body.change(index, to: "\(lexeme.text).\(lexeme.text)"),
        ]
      }
      guard !isMember, lexeme.isNumber, let number = Int(lexeme.text) else { return [] }
      return [number + 1, number - 1].filter { $0 >= 0 }.map { body.change(index, to: "\($0)") }
    }
  }

  /// Swaps two arguments or elements that are either both labeled or both unlabeled.
  static let swapArguments = MutationOperator(name: "swap-arguments") { body in
    body.lexemes.indices.flatMap { open -> [FunctionBody.Change] in
      // `min` and `max` are commutative.
      guard ["(", "["].contains(body.lexemes[open].text), let close = body.closingBracket(of: open),
        !["min", "max"].contains(body.text(at: open - 1))
      else { return [] }
      let values = body.elements(of: open + 1..<close).map { part in
        let isLabeled = part.count > 2 && body.lexemes[part.lowerBound + 1].text == ":"
        return (range: part.dropFirst(isLabeled ? 2 : 0), isLabeled: isLabeled)
      }
      return values.indices.flatMap { index in
        values[(index + 1)...].filter { $0.isLabeled == values[index].isLabeled }.map { other in
          let (first, second) = (values[index].range, other.range)
          let between = body.source(
            from: body.end(of: first.endIndex - 1), to: body.start(of: second.startIndex))
          let swapped = body.source(second) + between + body.source(first)
          return body.change(first.startIndex..<second.endIndex, to: swapped)
        }
      }
    }
  }
}
