/// A 128-bit FNV-1a hash for deriving cache keys from inputs.
///
/// It's the same in every process and on every machine, unlike `Hasher`. It isn't cryptographic.
public struct ContentHash: Sendable {
  private var state: UInt128 = 0x6c62_272e_07bb_0142_62b8_2175_6295_c58d

  public init() {}

  /// Adds an input and its length, so that ("ab", "c") and ("a", "bc") have different hashes.
  public mutating func add(_ bytes: [UInt8]) {
    let prime: UInt128 = 0x0100_0000_0000_0000_0000_013b
    var index = 0
    // A `for` loop is several times slower in a debug build.
    while index < bytes.count {
      state = (state ^ UInt128(truncatingIfNeeded: bytes[index])) &* prime
      index += 1
    }
    state = (state ^ UInt128(bytes.count)) &* prime
  }

  /// The hash in hexadecimal.
  public var digest: String { String(state, radix: 16) }

  public static func digest(of strings: [String]) -> String {
    var hash = ContentHash()
    for string in strings { hash.add(Array(string.utf8)) }
    return hash.digest
  }
}
