internal import Platform

/// A client that speaks the protocol of Redis. On the loop's thread.
///
/// Its commands are carried out in their order, without waiting for each other's answers, and the
/// answers leave in the same order.
final class RedisClient: PortClient, @unchecked Sendable {
  /// Carries out the words of a command, and answers now or later.
  typealias Handler = (_ words: [[UInt8]], RedisClient, @escaping Answer) -> Void
  typealias Answer = @Sendable (RedisValue) -> Void

  /// A command that has been taken.
  private struct Taken {
    var time: Int64
    var version: Int
    /// How many bytes its words have.
    let size: Int
    /// Whether it may change something. Any other one may be carried out anew, here or elsewhere.
    var mayChange = false
    /// Its words, until it is carried out anew.
    var words: [[UInt8]]
    var answer: RedisValue?
  }

  var onEnd: (() -> Void)?
  /// No other client of this server has had the same.
  let id: Int
  /// Of the protocol: 2, or 3 once the client has said so.
  var version = 2
  private let connection: Connection
  private let limits: NodeLimits
  private let gate: Gate
  private let handler: Handler
  private var reader = RedisReader()
  private var taken: [Taken] = []
  /// How many of these have been answered to the client.
  private var answered = 0
  /// The number of the first in `taken`, counted from the first command of all.
  private var first = 0
  private var lastUse = MonotonicClock.nanoseconds
  private var isTaking = false
  /// Whether it stands in the gate's line.
  private var isWaiting = false
  /// Whether a get is under way that has no entry in the log.
  private var isReading = false
  private var hasSentAll = false
  /// Whether the connection ends after the answers to what has been taken.
  private var isLast = false

  init(
    _ connection: Connection, id: Int = 1, _ limits: NodeLimits, _ gate: Gate,
    _ handler: @escaping Handler
  ) {
    self.id = id
    self.connection = connection
    self.limits = limits
    self.gate = gate
    self.handler = handler
  }

  func start() {
    connection.onBytes = { [weak self] in self?.read($0) }
    connection.onEnd = { [weak self] in self?.hearEnd($0) }
  }

  func close() {
    connection.close()
    leave()
  }

  private func leave() {
    guard let tell = onEnd else { return }
    onEnd = nil
    tell()
    let open = taken[answered...].filter { $0.answer == nil }
    gate.leave(open.count, open.reduce(0) { $0 + $1.size })
  }

  func read(_ bytes: UnsafeRawBufferPointer) {
    lastUse = MonotonicClock.nanoseconds
    reader.add(bytes)
    takeCommands()
  }

  /// A client that sends nothing more may still wait for answers.
  private func hearEnd(_ error: SystemError?) {
    guard error == nil else { return close() }
    hasSentAll = true
    takeCommands()
  }

  /// Notes that the command that is being taken goes into the log, and may change something there.
  func noteChange() { taken[taken.count - 1].mayChange = true }

  /// Ends the connection after the answers to what has been taken.
  func finish() { isLast = true }

  /// Whether a get may go without an entry in the log. Only the log keeps a client's commands in
  /// their order: so this needs that no other one is under way, and the next one waits for it.
  func reads() -> Bool {
    isReading = taken.count - answered == 1
    return isReading
  }

  private var hasRoom: Bool {
    !isReading && taken.count - answered < limits.pipeline && connection.unsent < limits.backlog
  }

  /// Takes what has waited for the gate.
  func enter() {
    isWaiting = false
    takeCommands()
  }

  private func takeCommands() {
    // An answer that comes at once makes room for the next command, which is taken below.
    guard !isTaking, onEnd != nil else { return }
    isTaking = true
    defer { isTaking = false }
    do {
      let isIn = gate.isOpen
      // All that has come: answers that leave together cost less.
      while isIn, !gate.isFull, hasRoom, !isLast, let words = try reader.nextCommand() {
        take(words, by: handler)
      }
      if !isIn || gate.isFull, !isWaiting, reader.count > 0 {
        isWaiting = true
        gate.wait(self)
      }
      if hasSentAll, hasRoom, !isWaiting { isLast = true }
    } catch {
      isLast = true
      take([]) { $2(.error("ERR Protocol error: \(error)")) }
    }
    // What comes meanwhile waits in the connection, and is taken in one piece.
    connection.isReading = hasRoom && !isWaiting && answered == taken.count
    endIfDone()
  }

  private func take(_ words: [[UInt8]], by handler: Handler) {
    let number = first + taken.count
    let size = words.reduce(0) { $0 + $1.count }
    taken.append(
      Taken(time: MonotonicClock.nanoseconds, version: version, size: size, words: words))
    gate.enter(size)
    handler(words, self) { [weak self] in self?.answer(number, $0) }
    // HELLO is answered in the version that it asks for.
    if number >= first { taken[number - first].version = version }
  }

  private func answer(_ number: Int, _ value: RedisValue) {
    let offset = number - first
    guard onEnd != nil, offset >= answered, taken[offset].answer == nil else { return }
    isReading = false
    taken[offset].answer = value
    let size = taken[offset].size
    defer { gate.leave(1, size) }
    guard offset == answered else { return }
    var bytes: [UInt8] = []
    while answered < taken.count, let answer = taken[answered].answer {
      answer.write(to: &bytes, version: taken[answered].version)
      taken[answered].answer = nil
      taken[answered].words = []
      answered += 1
    }
    connection.send(bytes)
    if answered == taken.count || answered > limits.pipeline {
      taken.removeFirst(answered)
      first += answered
      answered = 0
    }
    takeCommands()
  }

  private func endIfDone() {
    guard isLast, answered == taken.count else { return }
    connection.end()
    leave()
  }

  /// Ends what has taken too long. Called now and then.
  func sweep(_ now: Int64, patience: Int64) {
    if connection.isStuck(for: limits.stall, at: now) { return close() }
    if answered == taken.count, now - lastUse > limits.idle { return close() }
    endPatience(now - patience)
    // The client may have read what it had to read before the next commands are taken.
    takeCommands()
  }

  /// Ends the wait for answers to commands that were taken before `time`.
  private func endPatience(_ time: Int64) {
    let numbers = first + answered..<first + taken.count
    for number in numbers {
      // An answer may let go of others before it.
      let offset = number - first
      guard offset >= answered, offset < taken.count, taken[offset].time < time else { break }
      guard taken[offset].answer == nil else { continue }
      let (words, late) = (taken[offset].words, "No answer came in time")
      if taken[offset].mayChange {
        answer(number, .unknown(late))
      } else if words.isEmpty {
        answer(number, .error("CLUSTERDOWN \(late): try again."))
      } else {
        // By now, this server may know where the leader is, or that it has no majority.
        taken[offset].words = []
        taken[offset].time = MonotonicClock.nanoseconds
        handler(words, self) { [weak self] in self?.answer(number, $0) }
      }
    }
  }
}

extension RedisValue {
  /// Clients repeat a command after some errors of Redis. This one is none of them: the command
  /// could be carried out twice.
  static func unknown(_ reason: String) -> RedisValue {
    .error("UNKNOWN \(reason): the command may still be carried out, or never be.")
  }

  var isUnknown: Bool {
    if case .error(let text) = self { text.hasPrefix("UNKNOWN ") } else { false }
  }
}
