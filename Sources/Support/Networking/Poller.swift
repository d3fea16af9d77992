internal import Foundation
internal import Platform

/// An object whose file descriptor an event loop can poll.
protocol Pollable: AnyObject {
  var descriptor: Int32 { get }
  /// The object's index in the poller, or nil if it isn't registered.
  var pollIndex: Int? { get set }
  var wantsToRead: Bool { get }
  var wantsToWrite: Bool { get }
  /// Called when the descriptor is ready. End of file and failures count as readable.
  ///
  /// - Parameter hasFailed: Whether there was an error or a hangup.
  func handleReadiness(readable: Bool, writable: Bool, hasFailed: Bool)
}

/// The set of descriptors that a loop waits on. It uses `poll`, which works on every platform.
struct Poller {
  private var entries: [pollfd] = []
  private var owners: [any Pollable] = []

  mutating func add(_ pollable: any Pollable) {
    pollable.pollIndex = entries.count
    entries.append(Self.pollEntry(for: pollable))
    owners.append(pollable)
  }

  mutating func remove(_ pollable: any Pollable) {
    guard let index = pollable.pollIndex else { return }
    pollable.pollIndex = nil
    let last = entries.removeLast()
    let owner = owners.removeLast()
    guard index < entries.count else { return }
    entries[index] = last
    owners[index] = owner
    owner.pollIndex = index
  }

  mutating func removeAll() {
    for owner in owners { owner.pollIndex = nil }
    (entries, owners) = ([], [])
  }

  mutating func update(_ pollable: any Pollable) {
    if let index = pollable.pollIndex { entries[index] = Self.pollEntry(for: pollable) }
  }

  /// Returns the `poll` entry for an object.
  ///
  /// If an object wants no events, its entry has the descriptor -1 so that `poll` skips it. Polling
  /// a thousand idle descriptors would take longer than serving a client.
  private static func pollEntry(for pollable: any Pollable) -> pollfd {
    let events =
      (pollable.wantsToRead ? Int16(POLLIN) : 0) | (pollable.wantsToWrite ? Int16(POLLOUT) : 0)
    return pollfd(fd: events == 0 ? -1 : pollable.descriptor, events: events, revents: 0)
  }

  /// Waits for events and returns the ready objects. If `nanoseconds` is nil, there's no timeout.
  mutating func wait(nanoseconds: Int64?) -> [(any Pollable, Int16)] {
    // Round up, so that the loop doesn't wake before its next timer is due.
    let milliseconds = nanoseconds.map { Int32(clamping: ($0 + 999_999) / 1_000_000) } ?? -1
    var remaining = poll(&entries, nfds_t(entries.count), milliseconds)
    guard remaining > 0 else { return [] }
    var ready: [(any Pollable, Int16)] = []
    ready.reserveCapacity(Int(remaining))
    for index in entries.indices where entries[index].revents != 0 {
      ready.append((owners[index], entries[index].revents))
      remaining -= 1
      if remaining == 0 { break }
    }
    return ready
  }

  /// Notifies a ready object of its events, unless the object was removed after `wait` returned.
  static func dispatch(_ pollable: any Pollable, _ events: Int16) {
    guard pollable.pollIndex != nil else { return }
    let hasFailed = events & Int16(POLLERR | POLLHUP | POLLNVAL) != 0
    pollable.handleReadiness(
      readable: hasFailed || events & Int16(POLLIN) != 0, writable: events & Int16(POLLOUT) != 0,
      hasFailed: hasFailed)
  }
}

/// A pipe that other threads write to in order to wake a waiting loop.
final class WakePipe: Pollable {
  let descriptor: Int32
  private let writeDescriptor: Int32
  var pollIndex: Int?
  let wantsToRead = true
  let wantsToWrite = false

  init() throws(SystemError) {
    var ends: [Int32] = [0, 0]
    guard pipe(&ends) == 0 else { throw .last("creating a pipe") }
    (descriptor, writeDescriptor) = (ends[0], ends[1])
    for end in ends { Socket.configure(end) }
  }

  deinit {
    close(descriptor)
    close(writeDescriptor)
  }

  /// Wakes the loop. A failed write is harmless, because a full pipe wakes the loop anyway.
  func write() {
    var byte: UInt8 = 1
    _ = Foundation.write(writeDescriptor, &byte, 1)
  }

  func handleReadiness(readable: Bool, writable: Bool, hasFailed: Bool) {
    var bytes: [UInt8] = Array(repeating: 0, count: 64)
    while read(descriptor, &bytes, bytes.count) == bytes.count {}
  }
}
