internal import Raft

/// Converts between a chapter 7 session and a row of `SessionStore.last`.
///
/// The first edition of step 9.1 stored one row per client: its last sequence number and response.
/// A session holds more data, so it's packed into the response. Sequence number 0 marks such a row.
@_documentation(visibility: internal)
public struct SessionRow {
  public typealias Row = (number: Int, answer: KeyValue.Response)

  public var answers: [Int: KeyValue.Response] = [:]
  public var firstAwaited = 1
  public var lastRequest: Int

  public init(answers: [Int: KeyValue.Response], firstAwaited: Int, lastRequest: Int) {
    self.answers = answers
    self.firstAwaited = firstAwaited
    self.lastRequest = lastRequest
  }

  /// The packed row.
  public var row: Row {
    let pairs = answers.sorted { $0.key < $1.key }.flatMap { ["\($0)", $1.text] }
    let fields = ["\(firstAwaited)", "\(lastRequest)"] + pairs
    return (0, .value(KeyValue.Operation.encodeWords(fields).text))
  }

  /// Returns the sessions stored in a snapshot's rows, keyed by client.
  ///
  /// A first-edition snapshot omits clients that have only registered, and doesn't record when each
  /// client was last active. For such a snapshot, the last `most` clients to register get sessions.
  public static func sessions(in rows: [Int: Row], registered: Int, most: Int) -> [Int: Self] {
    let packed = rows.compactMapValues(Self.init(packed:))
    guard packed.isEmpty, registered > 0 else { return packed }
    let clients = (1...registered).suffix(most).map { client in
      let answers = rows[client].map { [$0.number: $0.answer] } ?? [:]
      let first = rows[client]?.number ?? 1
      return (client, Self(answers: answers, firstAwaited: first, lastRequest: client))
    }
    return Dictionary(uniqueKeysWithValues: clients)
  }

  private init?(packed row: Row) {
    guard row.number == 0, case .value(var text?) = row.answer else { return nil }
    var words = text.withUTF8 { bytes in
      bytes.split(separator: 0x20).compactMap {
        KeyValue.Operation.unescape(UnsafeBufferPointer(rebasing: $0))
      }
    }[...]
    guard let first = words.popFirst().flatMap({ Int($0) }),
      let last = words.popFirst().flatMap({ Int($0) })
    else { return nil }
    firstAwaited = first
    lastRequest = last
    while let number = words.popFirst().flatMap({ Int($0) }) {
      answers[number] = words.popFirst().flatMap(KeyValue.Response.init(text:))
    }
  }
}
