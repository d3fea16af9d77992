import Foundation
import Raft
import Testing

@testable import Server

/// What stands in a log's file.
@Suite(.concurrent) struct FuzzTests {
  /// A log of a few frames, so that all kinds of changes stand in it.
  private static let log: [UInt8] = {
    var bytes = ParsedLog.header(of: 1)
    var before = PersistentState()
    for state in StateHistory.random(12, seed: 3).states {
      for changes in WriteAheadLog.frames(from: before, to: state) {
        bytes += WALFrame.encode(changes, at: bytes.count)
      }
      before = state
    }
    return bytes
  }()

  @Test(arguments: 1...8 as ClosedRange<UInt64>)
  func `no bytes make the reader of logs trap`(_ seed: UInt64) {
    var chance = SplitMix64(seed)
    for _ in 0..<Fuzz.inputs / 8 {
      let bytes = Self.mutate(Self.log, &chance)
      if let reading = try? ParsedLog(bytes, of: 1, path: "log") {
        #expect(reading.validLength <= bytes.count)
      }
      // A log's checksums keep most of it from the decoder of changes, so that is tried alone.
      let start = chance.int(below: bytes.count + 1)
      _ = try? WALFrame.changes(in: bytes[start...].prefix(chance.int(below: 80)))
    }
  }

  static func mutate(_ whole: [UInt8], _ chance: inout SplitMix64) -> [UInt8] {
    var bytes = whole
    switch chance.int(below: 5) {
    case 0: bytes = (0..<chance.int(below: 200)).map { _ in UInt8(chance.int(below: 256)) }
    case 1: bytes.removeLast(chance.int(below: bytes.count))
    case 2: bytes.insert(UInt8(chance.int(below: 256)), at: chance.int(below: bytes.count))
    case 3:
      bytes.replaceSubrange(chance.int(below: bytes.count)..., with: [0, 0, 0, 0, 0, 0, 0, 0])
    default:
      for _ in 0...chance.int(below: 6) {
        bytes[chance.int(below: bytes.count)] ^= 1 << chance.int(below: 8)
      }
    }
    return bytes
  }
}
