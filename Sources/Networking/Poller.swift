internal import Foundation
internal import Platform

/// Something with a descriptor that a loop waits for.
protocol Pollable: AnyObject {
  var descriptor: Int32 { get }
  /// Where the poller keeps it; nil while it does not.
  var pollIndex: Int? { get set }
  var wantsToRead: Bool { get }
  var wantsToWrite: Bool { get }
  /// Called when there is something to read (an end or an error included), or room to write.
  func handleReadiness(readable: Bool, writable: Bool)
}

/// The descriptors that a loop waits for. `poll` serves every system alike.
struct Poller {
  private var entries: [pollfd] = []
  private var owners: [any Pollable] = []

  mutating func add(_ watched: any Pollable) {
    watched.pollIndex = entries.count
    entries.append(Self.pollEntry(for: watched))
    owners.append(watched)
  }

  mutating func remove(_ watched: any Pollable) {
    guard let place = watched.pollIndex else { return }
    watched.pollIndex = nil
    let last = entries.removeLast()
    let owner = owners.removeLast()
    guard place < entries.count else { return }
    entries[place] = last
    owners[place] = owner
    owner.pollIndex = place
  }

  mutating func removeAll() {
    for owner in owners { owner.pollIndex = nil }
    (entries, owners) = ([], [])
  }

  mutating func update(_ watched: any Pollable) {
    guard let place = watched.pollIndex else { return }
    entries[place] = Self.pollEntry(for: watched)
  }

  /// What `poll` is asked. A descriptor for which nothing is wanted is left out, which is what -1
  /// says: to look at a thousand of them takes longer than to serve a client.
  private static func pollEntry(for watched: any Pollable) -> pollfd {
    let events =
      (watched.wantsToRead ? Int16(POLLIN) : 0) | (watched.wantsToWrite ? Int16(POLLOUT) : 0)
    return pollfd(fd: events == 0 ? -1 : watched.descriptor, events: events, revents: 0)
  }

  /// Waits until something is ready, for at most so many nanoseconds, and returns who is.
  mutating func wait(nanoseconds: Int64?) -> [(any Pollable, Int16)] {
    // Rounded up, so that the timer is due when the wait is over.
    let milliseconds = nanoseconds.map { Int32(clamping: ($0 + 999_999) / 1_000_000) } ?? -1
    var left = poll(&entries, nfds_t(entries.count), milliseconds)
    guard left > 0 else { return [] }
    var found: [(any Pollable, Int16)] = []
    found.reserveCapacity(Int(left))
    for place in entries.indices where entries[place].revents != 0 {
      found.append((owners[place], entries[place].revents))
      left -= 1
      if left == 0 { break }
    }
    return found
  }

  /// Calls an object that `wait` has found, unless it has been removed meanwhile.
  static func dispatch(_ watched: any Pollable, _ events: Int16) {
    guard watched.pollIndex != nil else { return }
    let broken = events & Int16(POLLERR | POLLHUP | POLLNVAL) != 0
    watched.handleReadiness(
      readable: broken || events & Int16(POLLIN) != 0,
      writable: events & Int16(POLLOUT) != 0)
  }
}

/// How another thread wakes a loop that waits.
final class WakePipe: Pollable {
  let descriptor: Int32
  private let writeDescriptor: Int32
  var pollIndex: Int?
  let wantsToRead = true
  let wantsToWrite = false

  init() throws(SystemError) {
    var ends: [Int32] = [0, 0]
    guard pipe(&ends) == 0 else { throw .last("making a pipe") }
    (descriptor, writeDescriptor) = (ends[0], ends[1])
    for end in ends { Socket.configure(end) }
  }

  deinit {
    close(descriptor)
    close(writeDescriptor)
  }

  /// A full pipe needs no further byte: it wakes the loop anyway.
  func write() {
    var byte: UInt8 = 1
    _ = Foundation.write(writeDescriptor, &byte, 1)
  }

  func handleReadiness(readable: Bool, writable: Bool) {
    var bytes: [UInt8] = Array(repeating: 0, count: 64)
    while read(descriptor, &bytes, bytes.count) == bytes.count {}
  }
}
