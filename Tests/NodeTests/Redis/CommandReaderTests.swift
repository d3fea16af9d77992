import Contracts
import Testing

@testable import Server

/// Commands of clients arrive as they were meant, whatever way they are written.
@Suite(.concurrent) struct CommandReaderTests {
  /// What came of some bytes: the commands, and the error that ended the connection.
  private struct Outcome: Hashable {
    var commands: [[[UInt8]]] = []
    var error: MalformedDataError?
  }

  /// Reads bytes that come in pieces of random sizes; nil for all at once.
  private static func read(_ bytes: [UInt8], chunking chance: inout SplitMix64?) -> Outcome {
    var reader = RedisReader()
    var outcome = Outcome()
    var start = 0
    while start < bytes.count, outcome.error == nil {
      let most = chance?.int(below: 4) == 0 ? 5_000 : 20
      let end = min(
        bytes.count, start + (chance.map { _ in 1 + (chance?.int(below: most) ?? 0) } ?? .max >> 1))
      reader.add(bytes[start..<end])
      start = end
      do throws(Malformed) {
        while let words = try reader.nextCommand() { outcome.commands.append(words) }
      } catch {
        outcome.error = error
      }
    }
    return outcome
  }

  private static func randomArgument(_ chance: inout SplitMix64) -> [UInt8] {
    let size = chance.int(below: 50) == 0 ? 3_000 : chance.int(below: 12)
    let letters = Array(#"ab "'\x4n$*"#.utf8) + [0, 9, 10, 13, 200]
    return (0..<size).map { _ in letters[chance.int(below: letters.count)] }
  }

  /// A word as a person may type it.
  private static func inlineForm(_ word: [UInt8], _ chance: inout SplitMix64) -> [UInt8] {
    let special = Array(#" "'\"#.utf8) + [0, 9, 10, 13]
    // A star at the beginning would be that of a list.
    let isPlain = !word.isEmpty && word[0] != 42 && !word.contains(where: special.contains)
    if isPlain, chance.int(below: 2) == 0 { return word }
    var text = Array("\"".utf8)
    for byte in word {
      if byte == 10 || special.contains(byte) || chance.int(below: 8) == 0 {
        let digits = String(byte, radix: 16)
        text += Array("\\x\(digits.count == 1 ? "0" : "")\(digits)".utf8)
      } else {
        text.append(byte)
      }
    }
    return text + Array("\"".utf8)
  }

  @Test(arguments: 1...8 as ClosedRange<UInt64>)
  func `any commands arrive as they were sent, typed or not, in whatever pieces`(_ seed: UInt64) {
    var chance = SplitMix64(seed)
    for _ in 0..<Fuzz.inputs / 400 {
      var bytes: [UInt8] = []
      var commands: [[[UInt8]]] = []
      for _ in 0...chance.int(below: 8) {
        let words = (0...chance.int(below: 5)).map { _ in Self.randomArgument(&chance) }
        switch chance.int(below: 5) {
        case 0:
          bytes += Array(["\r\n", "\n", " \t\r\n", "*0\r\n", "*-1\r\n"][chance.int(below: 5)].utf8)
        case 1, 2:
          for word in words {
            bytes += Self.inlineForm(word, &chance) + [[32, 9][chance.int(below: 2)]]
          }
          bytes += chance.int(below: 2) == 0 ? [13, 10] : [10]
          commands.append(words)
        default:
          bytes += RedisValue.command(words).bytes
          commands.append(words)
        }
      }
      var pieces: SplitMix64? = SplitMix64(seed &+ UInt64(bytes.count))
      #expect(Self.read(bytes, chunking: &pieces) == Outcome(commands: commands))
    }
  }

  @Test(arguments: 1...8 as ClosedRange<UInt64>)
  func `any bytes are commands or one error, the same in whatever pieces`(_ seed: UInt64) {
    var chance = SplitMix64(seed)
    let start = RedisValue.command([Array("SET".utf8), [], [0, 13, 10, 255]]).bytes
    let whole = start + Array("set a \"b\\x00\" 'c'\r\n\r\n*1\r\n$4\r\nPING\r\n".utf8) + start
    for _ in 0..<Fuzz.inputs / 8 {
      let bytes = FuzzTests.mutate(whole, &chance) + FuzzTests.mutate(whole, &chance)
      var (pieces, none): (SplitMix64?, SplitMix64?) = (SplitMix64(seed), nil)
      #expect(Self.read(bytes, chunking: &pieces) == Self.read(bytes, chunking: &none))
    }
  }

  private static let typed: [(String, [String])] = [
    ("set a b", ["set", "a", "b"]), ("  set\t a  b ", ["set", "a", "b"]),
    (#"set a "b c""#, ["set", "a", "b c"]), (#"'it\'s' '\n'"#, ["it's", #"\n"#]),
    (#""\x41\n\r\t\a\b\"\\\q\xg""#, ["A\n\r\t\u{7}\u{8}\"\\qxg"]), (#"a"b c" """#, ["ab c", ""]),
    ("GET /x?HTTP/1.1", ["GET", "/x?HTTP/1.1"]),
  ]

  @Test(arguments: typed.indices)
  func `a line is read as Redis reads it`(_ number: Int) throws {
    let (line, words) = Self.typed[number]
    #expect(
      try RedisReader.inlineArguments(in: Array(line.utf8)[...]) == words.map { Array($0.utf8) })
  }

  private static let tooManyArguments = String(repeating: "a ", count: 1_025) + "\n"
  private static let invalidInputs: [(String, String)] = [
    ("set a \"b\n", "unbalanced quotes in request"), ("'a'b\n", "unbalanced quotes in request"),
    ("\"a\\\"\n", "unbalanced quotes in request"),
    (tooManyArguments, "a command has at most 1024 words"),
    (String(repeating: "x", count: 65_537), "too big inline request"),
    ("*x\r\n", "invalid multibulk length"), ("*1\n", "a line ends without CR"),
    ("*1025\r\n", "invalid multibulk length: a command has at most 1024 words"),
    ("*1\r\n:5\r\n", "expected '$', got ':'"), ("*1\r\n$x\r\n", "invalid bulk length"),
    ("*1\r\n$-1\r\n", "invalid bulk length: a value has at most 1048576 bytes"),
    ("*1\r\n$1048577\r\n", "invalid bulk length: a value has at most 1048576 bytes"),
    ("*1\r\n$1\r\nabc", "a value is longer than its length says"),
    ("*" + String(repeating: "1", count: 5_000), "a line is too long"),
  ]

  @Test(arguments: invalidInputs.indices)
  func `what is no command has one error`(_ number: Int) {
    let (text, reason) = Self.invalidInputs[number]
    var (pieces, none): (SplitMix64?, SplitMix64?) = (SplitMix64(1), nil)
    let outcome = Outcome(error: MalformedDataError(reason))
    #expect(Self.read(Array(text.utf8), chunking: &pieces) == outcome)
    #expect(Self.read(Array(text.utf8), chunking: &none) == outcome)
  }

  @Test func `a command may have a key and two large values, and no more`() throws {
    let large = [UInt8](repeating: 32, count: 1 << 20)
    var reader = RedisReader()
    reader.add(RedisValue.command([[1], large, large]).bytes)
    #expect(try reader.nextCommand() == [[1], large, large])
    #expect(reader.count == 0)
    // The third one is refused before it has come.
    reader.add(RedisValue.command([large, large]).bytes)
    reader.add(Array("*3\r\n$1048576\r\n".utf8) + large + [13, 10])
    reader.add(Array("$1048576\r\n".utf8) + large + Array("\r\n$1048576\r\n".utf8))
    #expect(try reader.nextCommand() == [large, large])
    #expect(throws: RedisReader.tooLong) { try reader.nextCommand() }
  }
}
