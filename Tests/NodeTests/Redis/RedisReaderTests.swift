import Contracts
import Testing

@testable import Server

/// A value in the protocol of Redis arrives as it was sent, and what is none is refused.
@Suite(.concurrent) struct RedisReaderTests {
  private static let values: [RedisValue] = [
    .command([Array("SET".utf8), [], [0, 13, 10, 255]]), .ok, .error("ERR it is so"), .integer(-7),
    .bytes(Array("*1\r\n".utf8)), .null, .array([]),
    .array([.array([.integer(1)]), .null, .text("é")]),
  ]
  private static let stream = values.flatMap(\.bytes)

  @Test(arguments: 1...stream.count)
  func `values arrive whole, in whatever pieces they come`(_ size: Int) throws {
    var reader = RedisReader()
    var values: [RedisValue] = []
    for start in stride(from: 0, to: Self.stream.count, by: size) {
      reader.add(Self.stream[start..<min(start + size, Self.stream.count)])
      while let value = try reader.next() { values.append(value) }
    }
    #expect(values == Self.values)
    #expect(reader.count == 0)
  }

  private static let invalidInputs: [(String, String)] = [
    ("PING\r\n", "expected '*', got 'P'"), ("\r\n", "expected '*', got ''"),
    ("*x\r\n", "invalid multibulk length"), ("*\r\n", "invalid multibulk length"),
    ("*1025\r\n", "invalid multibulk length: a command has at most 1024 words"),
    ("*99999999999999999999\r\n", "invalid multibulk length"),
    ("*1\r\n$1048577\r\n", "invalid bulk length: a value has at most 1048576 bytes"),
    ("*1\r\n$-2\r\n", "invalid bulk length: a value has at most 1048576 bytes"),
    ("$1 \r\n", "invalid bulk length"), ("$1\r\nabc", "a value is longer than its length says"),
    ("*1\n", "a line ends without CR"),
    (
      String(repeating: "*1\r\n", count: 9),
      "invalid multibulk length: a command has at most 1024 words"
    ),
    ("+" + String(repeating: "x", count: 5_000), "a line is too long"),
  ]

  @Test(arguments: invalidInputs.indices)
  func `what is wrong is refused with its reason, as soon as it is seen`(_ number: Int) {
    let (text, reason) = Self.invalidInputs[number]
    for size in [1, text.utf8.count] {
      #expect(throws: MalformedDataError(reason)) {
        var reader = RedisReader()
        for start in stride(from: 0, to: text.utf8.count, by: size) {
          reader.add(Array(text.utf8)[start..<start + size])
          while try reader.next() != nil {}
        }
      }
    }
  }

  @Test func `a command may have a key and two large values, and no more`() throws {
    let large = [UInt8](repeating: 32, count: 1 << 20)
    let whole = RedisValue.command([[1], large, large])
    var reader = RedisReader()
    for start in stride(from: 0, to: whole.bytes.count, by: 1 << 18) {
      reader.add(whole.bytes[start...].prefix(1 << 18))
    }
    #expect(try reader.next() == whole)
    reader.add(RedisValue.command([large, large, large]).bytes)
    #expect(throws: MalformedDataError("invalid bulk length: a command has at most 2162688 bytes"))
    {
      try reader.next()
    }
  }

  @Test(arguments: 1...8 as ClosedRange<UInt64>)
  func `no bytes make the reader trap`(_ seed: UInt64) {
    var chance = SplitMix64(seed)
    for _ in 0..<Fuzz.inputs / 8 {
      var reader = RedisReader()
      for _ in 0...chance.int(below: 3) {
        reader.add(FuzzTests.mutate(Self.stream, &chance))
        while let value = try? reader.next() { #expect(value.bytes.count > 2) }
      }
    }
  }

  @Test func `clients of version 3 get maps, and their own sign for no value`() {
    let value = RedisValue.map([.text("a"), .null])
    var three: [UInt8] = []
    value.write(to: &three, version: 3)
    #expect(String(decoding: three, as: UTF8.self) == "%1\r\n$1\r\na\r\n_\r\n")
    #expect(String(decoding: value.bytes, as: UTF8.self) == "*2\r\n$1\r\na\r\n$-1\r\n")
  }

  @Test func `an error stays on its line, whatever a client has sent`() {
    let value = RedisValue.error("ERR unknown command 'a\r\n+OK\n'")
    #expect(String(decoding: value.bytes, as: UTF8.self) == "-ERR unknown command 'a +OK '\r\n")
  }

  /// From the specification of Redis clusters, and from a real server.
  @Test(arguments: [
    ("123456789", 0x31C3), ("colour", 9_502), ("a{colour}b", 9_502), ("{colour}{x}", 9_502),
  ])
  func `a key is in the slot in which every client looks for it`(_ key: String, _ slot: Int) {
    #expect(HashSlot.slot(forKey: Array(key.utf8)) == slot)
  }

  @Test func `braces without anything between them are no tag`() {
    let slots = ["{}a", "{}b", "{a", "}{b"].map { HashSlot.slot(forKey: Array($0.utf8)) }
    #expect(Set(slots).count == 4)
  }
}

/// Keys and values are bytes to clients, and texts to the store.
@Suite(.concurrent) struct BinarySafeStringTests {
  /// Each of these is another key to a client.
  private static let distinctKeys: [[UInt8]] = [
    [], Array("colour".utf8), Array("zwölf 日本語 🎈".utf8), [0], [13, 10], [255], [254],
    [0xC3], [0xC3, 0x28], [0xE2, 0x82], [0xED, 0xA0, 0x80], [0xC0, 0x80],
    // "é" as one sign and as two; the sign for Ångström, and the letter.
    Array("\u{E9}".utf8), Array("e\u{301}".utf8), Array("\u{212B}".utf8), Array("\u{C5}".utf8),
    // What stands for bytes here, sent by a client.
    Array("\u{10FEFF}".utf8), Array("\u{10FEC3}".utf8), Array("a\u{10FE80}".utf8),
  ]

  @Test func `bytes come back as they were, and other bytes are another text`() {
    for bytes in Self.distinctKeys {
      #expect(BinarySafeString.decode(BinarySafeString.encode(bytes)) == bytes)
    }
    #expect(Set(Self.distinctKeys.map(BinarySafeString.encode)).count == Self.distinctKeys.count)
  }

  @Test func `a text stays as a person can read it`() {
    for text in ["colour", "zwölf 日本語 🎈", "100 %"] {
      #expect(BinarySafeString.encode(Array(text.utf8)) == text)
    }
  }

  @Test(arguments: 1...8 as ClosedRange<UInt64>)
  func `whatever a client sends comes back`(_ seed: UInt64) {
    var chance = SplitMix64(seed)
    for _ in 0..<Fuzz.inputs / 80 {
      let start = Self.distinctKeys[chance.int(below: Self.distinctKeys.count)]
      let bytes = start + (0..<chance.int(below: 6)).map { _ in UInt8(chance.int(below: 256)) }
      #expect(BinarySafeString.decode(BinarySafeString.encode(bytes)) == bytes)
    }
  }
}
