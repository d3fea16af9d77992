internal import Platform

/// A connection's commands, in order, from when they start until their responses are sent.
///
/// A command is identified by its sequence number, which counts from the start of the connection.
struct Pipeline {
  /// A command that has had no effect, and is waiting to be retried or refused.
  struct Hold {
    /// The hash slot to name in a redirect.
    let slot: Int
    /// Submits the command again. This is nil for a read that has timed out.
    let retry: (() -> Void)?
  }

  enum State {
    case running
    case held(Hold)
    case answered(RedisValue)
  }

  struct Entry {
    var state: State = .running
    /// When the command last entered its state.
    var startTime: Int64
    /// When the command was first held.
    var holdTime: Int64?
    /// The protocol version of the response.
    var version: Int
    /// The total size of the arguments in bytes.
    let size: Int
    /// The first argument after the command's name.
    let key: [UInt8]
    /// Whether the command might modify the store, or might already have.
    var mayWrite: Bool = false
  }

  private var entries: [Entry] = []
  /// The sequence number of the first element of `entries`, whose response may have been sent.
  private var baseSequence: Int = 0
  /// The sequence number of the oldest command whose response hasn't been sent.
  private(set) var startIndex: Int = 0
  /// The sequence number that the next command will get.
  private(set) var endIndex: Int = 0

  var count: Int { endIndex - startIndex }
  var isEmpty: Bool { endIndex == startIndex }
  var indices: Range<Int> { startIndex..<endIndex }

  subscript(sequence: Int) -> Entry {
    get { entries[sequence - baseSequence] }
    set { entries[sequence - baseSequence] = newValue }
  }

  /// Adds a running command, and returns its size.
  mutating func append(_ arguments: [[UInt8]], version: Int) -> Int {
    let size: Int = arguments.reduce(0) { $0 + $1.count }
    let key: [UInt8] = arguments.count > 1 ? arguments[1] : []
    entries.append(
      Entry(startTime: MonotonicClock.nanoseconds, version: version, size: size, key: key))
    endIndex += 1
    return size
  }

  func isRunning(_ sequence: Int) -> Bool {
    guard sequence >= startIndex, case .running = self[sequence].state else { return false }
    return true
  }

  func hold(at sequence: Int) -> Hold? {
    guard sequence >= startIndex, case .held(let hold) = self[sequence].state else { return nil }
    return hold
  }

  /// Marks a command as one that might modify the store.
  mutating func markAsWrite(_ sequence: Int) { entries[sequence - baseSequence].mayWrite = true }

  /// Records a command's response and returns its size, or returns nil if it already has one.
  mutating func answer(_ sequence: Int, with value: RedisValue) -> Int? {
    guard sequence >= startIndex else { return nil }
    let offset: Int = sequence - baseSequence
    if case .answered = entries[offset].state { return nil }
    entries[offset].state = .answered(value)
    return entries[offset].size
  }

  /// Removes the answered commands at the front, and returns their encoded responses.
  ///
  /// - Parameter byteLimit: The size at which to leave further responses for later.
  mutating func removeResponses(byteLimit: Int) -> [UInt8] {
    var bytes: [UInt8] = []
    while startIndex < endIndex, bytes.count < byteLimit,
      case .answered(let value) = entries[startIndex - baseSequence].state
    {
      value.write(to: &bytes, version: entries[startIndex - baseSequence].version)
      startIndex += 1
    }
    // Waiting until half of the entries are dead keeps the cost per command constant.
    if startIndex - baseSequence > count {
      entries.removeFirst(startIndex - baseSequence)
      baseSequence = startIndex
    }
    return bytes
  }

  /// Forgets every command, so that any later response is ignored.
  mutating func removeAll() {
    entries = []
    baseSequence = endIndex
    startIndex = endIndex
  }

  /// The sizes of the commands that have no response yet.
  var unansweredSizes: [Int] {
    indices.filter { isRunning($0) || hold(at: $0) != nil }.map { self[$0].size }
  }
}
