/// Splits Swift source into tokens, precisely enough to find calls and function bodies.
///
/// This module isn't optimized, and every `check` lexes the learner's files. So the loops that see
/// every byte or token use `while`, which is many times faster than any generic iterator.
struct Lexer {
  private let bytes: [UInt8]
  private let count: Int
  private var position = 0
  private var line = 1
  private var lineStart = 0
  private var isLineASCII = true
  private var braceDepth: Int = 0
  private var stringDepth: Int = 0
  private(set) var tokens: [Token] = []
  private(set) var comments: [Range<Int>] = []
  private(set) var problem: SourceProblem?

  init(reading bytes: [UInt8]) {
    self.bytes = bytes
    count = bytes.count
    run()
    if case .nestedTooDeeply = problem { tokens = [] }
    if problem == nil, braceDepth != 0 { problem = .unbalancedBraces }
    tokens.markInactiveBranches()
  }

  private static let backtick: UInt8 = UInt8(ascii: "`")
  private static let quote = UInt8(ascii: "\"")
  private static let hash = UInt8(ascii: "#")
  private static let slash = UInt8(ascii: "/")
  private static let star = UInt8(ascii: "*")
  private static let backslash = UInt8(ascii: "\\")
  private static let openParenthesis = UInt8(ascii: "(")
  private static let closeParenthesis = UInt8(ascii: ")")
  private static let openBrace: UInt8 = UInt8(ascii: "{")
  private static let closeBrace: UInt8 = UInt8(ascii: "}")

  /// A character's role in a token.
  private enum Kind { case letter, digit, underscore, sigil, space, newline, other }

  /// Returns the byte at an offset from `position`, or 0 past the end.
  private func peek(_ offset: Int = 0) -> UInt8 {
    position + offset < count ? bytes[position + offset] : 0
  }

  private var next: (kind: Kind, length: Int) {
    let byte = peek()
    guard byte < 0x80 else { return nextNonASCII }
    if byte == 0x20 || byte == 0x09 || byte == 0x0B || byte == 0x0C { return (.space, 1) }
    if byte | 0x20 >= 0x61 && byte | 0x20 <= 0x7A {
      // An accent can follow an ASCII letter and be part of the same character.
      return peek(1) < 0x80 ? (.letter, 1) : nextNonASCII
    }
    if byte >= 0x0A && byte <= 0x0D { return (.newline, byte == 0x0D && peek(1) == 0x0A ? 2 : 1) }
    if byte >= 0x30 && byte <= 0x39 { return (.digit, 1) }
    return (byte == 0x5F ? .underscore : byte == 0x40 || byte == 0x23 ? .sigil : .other, 1)
  }

  private var nextNonASCII: (kind: Kind, length: Int) {
    let character = text(from: position, to: min(count, position + 64)).first ?? " "
    let length = character.utf8.count
    if character.isWhitespace || character == "\u{FEFF}" { return (.space, length) }
    return (character.isLetter ? .letter : character.isNumber ? .digit : .other, length)
  }

  private func text(from start: Int, to end: Int) -> String {
    String(decoding: bytes[start..<end], as: UTF8.self)
  }

  private var column: Int {
    isLineASCII ? position - lineStart : text(from: lineStart, to: position).count
  }

  private mutating func advance(by characters: Int = 1) {
    var remaining = characters
    while remaining > 0, position < count {
      advance(over: next)
      remaining -= 1
    }
  }

  private mutating func advance(over character: (kind: Kind, length: Int)) {
    position += character.length
    if position > count { position = count }
    if case .newline = character.kind {
      (line, lineStart, isLineASCII) = (line + 1, position, true)
    } else if character.length > 1 {
      isLineASCII = false
    }
  }

  /// Returns how many times `byte` occurs in a row, starting at an offset from `position`.
  private func runLength(of byte: UInt8, at offset: Int = 0) -> Int {
    var length = 0
    while peek(offset + length) == byte { length += 1 }
    return length
  }

  private mutating func run(inInterpolation: Bool = false) {
    var depth = 0
    while position < count {
      let byte = bytes[position]
      if byte == 0x20 {
        position += 1
        continue
      }
      let character = next
      switch character.kind {
      case .space, .newline: advance(over: character)
      case .sigil where byte == Self.hash && peek(runLength(of: Self.hash)) == Self.quote:
        readString()
      case .sigil where byte == Self.hash && peek(runLength(of: Self.hash)) == Self.slash:
        readToken(length: extendedRegexLength, isLiteral: true)
      case .letter, .underscore, .sigil: readWord(allowingSigils: true)
      case .digit: readWord(allowingSigils: false)
      case .other where byte == Self.quote: readString()
      case .other where byte == Self.backtick: readEscapedName()
      case .other where byte == Self.slash: readSlash()
      case .other where isAtConflictMarker:
        if problem == nil || problem == .unbalancedBraces { problem = .conflictMarker(line: line) }
        skipLine()
      case .other:
        if inInterpolation, byte == Self.closeParenthesis, depth == 0 { return }
        depth += byte == Self.openParenthesis ? 1 : byte == Self.closeParenthesis ? -1 : 0
        braceDepth += byte == Self.openBrace ? 1 : byte == Self.closeBrace ? -1 : 0
        if braceDepth < 0 { (problem, braceDepth) = (problem ?? .unbalancedBraces, 0) }
        readToken(length: character.length)
        stopIfTooDeep(depth > braceDepth ? depth : braceDepth)
      }
    }
  }

  private mutating func stopIfTooDeep(_ depth: Int) {
    guard depth > SourceProblem.maxDepth else { return }
    problem = .nestedTooDeeply(line: line)
    position = count
  }

  private var isAtConflictMarker: Bool {
    position == lineStart && "<=>|".utf8.contains(peek()) && runLength(of: peek()) >= 7
  }

  private func isLineEnd(at offset: Int) -> Bool {
    position + offset >= count || peek(offset) == 0x0A || peek(offset) == 0x0D
  }

  /// Makes a token of the next `length` bytes.
  private mutating func readToken(length: Int, name: String? = nil, isLiteral: Bool = false) {
    let (start, firstLine, column) = (position, line, column)
    while position < count, position < start + length { advance(over: next) }
    let source = text(from: start, to: position)
    tokens.append(
      Token(
        text: isLiteral ? Token.literal : name ?? source, line: firstLine, column: column,
        bytes: start..<position, lastLine: line, contents: isLiteral ? source : nil))
  }

  /// Reads a name in backticks, which are dropped unless it would then look like a keyword.
  private mutating func readEscapedName() {
    var end = 1
    while !isLineEnd(at: end), peek(end) != Self.backtick { end += 1 }
    guard peek(end) == Self.backtick else { return readToken(length: 1) }
    let name = text(from: position + 1, to: position + end)
    let isPlain = name.first?.isLetter == true && !DeclarationReader.canStartDeclaration(name)
    readToken(length: end + 1, name: isPlain ? name : nil)
  }

  /// Reads a comment, a regex literal, or a division operator.
  private mutating func readSlash() {
    let start = position
    switch peek(1) {
    case Self.slash: skipLine()
    case Self.star: skipBlockComment()
    default:
      let length = bareRegexLength
      return readToken(length: length ?? 1, isLiteral: length != nil)
    }
    comments.append(start..<position)
  }

  /// The length of the `/…/` literal that starts here, or nil if the slash is an operator.
  ///
  /// A literal can't touch an operand on its left, start or end with a space, or close a
  /// parenthesis that it didn't open (SE-0354).
  private var bareRegexLength: Int? {
    let space = UInt8(ascii: " ")
    guard position == lineStart || " \t([{,;:=".utf8.contains(bytes[position - 1]),
      peek(1) > space, peek(1) != UInt8(ascii: "=") || peek(2) != space,
      tokens.last?.text != "func"
    else { return nil }
    var offset = 1
    var groupDepth = 0
    var isInCharacterClass = false
    while !isLineEnd(at: offset), groupDepth >= 0 {
      switch peek(offset) {
      case Self.backslash: offset += 1
      case space where peek(offset + 1) == Self.slash: return nil
      case Self.slash: return offset + 1
      case UInt8(ascii: "["): isInCharacterClass = true
      case UInt8(ascii: "]"): isInCharacterClass = false
      case Self.openParenthesis where !isInCharacterClass: groupDepth += 1
      case Self.closeParenthesis where !isInCharacterClass: groupDepth -= 1
      default: break
      }
      offset += 1
    }
    return nil
  }

  /// The length of the `#/…/#` literal that starts here.
  private var extendedRegexLength: Int {
    let hashes = runLength(of: Self.hash)
    var offset = hashes + 1
    while position + offset < count,
      peek(offset) != Self.slash || runLength(of: Self.hash, at: offset + 1) < hashes
    {
      offset += peek(offset) == Self.backslash ? 2 : 1
    }
    return offset + 1 + hashes
  }

  private mutating func skipLine() {
    while position < count {
      let byte = bytes[position]
      if byte >= 0x20, byte < 0x80 {
        position += 1
      } else if case .newline = next.kind {
        return
      } else {
        advance()
      }
    }
  }

  private mutating func skipBlockComment() {
    var depth = 0
    repeat {
      if peek() == Self.slash, peek(1) == Self.star {
        depth += 1
        advance()
      } else if peek() == Self.star, peek(1) == Self.slash {
        depth -= 1
        advance()
      }
      advance()
    } while depth > 0 && position < count
  }

  /// Reads an identifier, a keyword, an attribute or a number.
  private mutating func readWord(allowingSigils: Bool) {
    let (start, column) = (position, column)
    scanning: while position < count {
      // Nearly every character is an ASCII letter without an accent.
      let letter = bytes[position] | 0x20
      if letter >= 0x61, letter <= 0x7A, position + 1 < count, bytes[position + 1] < 0x80 {
        position += 1
        continue
      }
      let character = next
      switch character.kind {
      case .letter, .digit, .underscore: advance(over: character)
      case .sigil where allowingSigils: advance(over: character)
      default: break scanning
      }
    }
    tokens.append(
      Token(
        text: text(from: start, to: position), line: line, column: column, bytes: start..<position,
        lastLine: line))
  }

  /// Reads a string literal as one token, followed by the tokens in its interpolations.
  private mutating func readString() {
    let (start, index) = (position, tokens.count)
    readToken(length: 0, isLiteral: true)
    stringDepth += 1
    stopIfTooDeep(stringDepth)
    skipString()
    stringDepth -= 1
    if case .nestedTooDeeply = problem { return }
    let lines = SourceFile.lines(of: bytes[start..<position])
    let indentation = lines[lines.count - 1].prefix(while: \.isWhitespace)
    tokens[index].contents = lines.map { $0.trimmingPrefix(indentation) }.joined(separator: "\n")
    tokens[index].bytes = start..<position
    tokens[index].lastLine = line
  }

  private mutating func skipString() {
    let hashes = runLength(of: Self.hash)
    // `#"""#` is a single quotation mark, and doesn't open a multiline string.
    let quotes = runLength(of: Self.quote, at: hashes) == 3 && peek(hashes + 3) <= 0x20 ? 3 : 1
    advance(by: hashes + quotes)
    while position < count {
      if runLength(of: Self.quote) >= quotes, runLength(of: Self.hash, at: quotes) >= hashes {
        return advance(by: quotes + hashes)
      }
      if peek() == Self.backslash, runLength(of: Self.hash, at: 1) >= hashes {
        let isInterpolation = peek(hashes + 1) == Self.openParenthesis
        advance(by: hashes + 2)
        guard isInterpolation else { continue }
        run(inInterpolation: true)
      } else if quotes == 1, case .newline = next.kind {
        return
      }
      advance()
    }
  }
}
