import Foundation
import Platform
import Raft
import Testing

@testable import Server

@Suite(.concurrent) struct WriteAheadLogTests {
  private let scratch: ScratchFolder

  init() throws { scratch = try ScratchFolder() }

  private func open(_ id: ServerID = 1) throws -> WriteAheadLog {
    try WriteAheadLog(scratch.folder, server: id)
  }

  @Test func `a new folder yields the initial state`() throws {
    let folder = scratch.folder.appendingPathComponent("a/b")
    #expect(try WriteAheadLog(folder, server: 1).state == PersistentState())
    #expect(try WriteAheadLog(folder, server: 1).state == PersistentState())
  }

  @Test func `the state can be recovered after every save`() throws {
    for state in StateHistory.small.states {
      #expect(try open().save(state))
      #expect(try open().state == state)
      #expect(try open().repairNotice == nil)
    }
  }

  @Test func `recovery copies the log to a new file, in case an earlier fsync failed`() throws {
    _ = try StateHistory.small.save(in: scratch.folder)
    // While this file is open, its inode can't be reused.
    let original = try DurableFile(scratch.log)
    _ = try open()
    #expect(try DurableFile(scratch.log).inode != original.inode)
    #expect(try scratch.bytes() == original.contents())
  }

  @Test func `nothing is written if nothing changed`() throws {
    let file = try open()
    let state = try #require(StateHistory.small.states.last)
    #expect(try file.save(state))
    let size = file.size
    #expect(try !file.save(state))
    #expect(file.size == size)
    #expect(try scratch.bytes().count == size)
  }

  @Test func `a save writes only the changes`() throws {
    let file = try open()
    var state = PersistentState(currentTerm: 1)
    state.log.append(contentsOf: (0..<1000).flatMap { entries(1, "put x \($0)") })
    try file.save(state)
    let size = file.size
    state.log.append(contentsOf: entries(1, "one more"))
    try file.save(state)
    #expect(file.size - size < 40)
  }

  @Test(arguments: 1...20 as ClosedRange<UInt64>)
  func `random appends and truncations are recovered`(_ seed: UInt64) throws {
    let history = StateHistory.random(60, seed: seed)
    let file = try open()
    for (number, state) in history.states.enumerated() {
      try file.save(state)
      if number % 20 == 19 { #expect(try read() == state) }
    }
  }

  /// Parses the file directly, since the folder is locked.
  private func read() throws -> PersistentState {
    try ParsedLog(scratch.bytes(), server: 1, path: "log").state
  }

  @Test func `a large save is split into several frames`() throws {
    let longCommand = Command(String(repeating: "x", count: 1_500_000))
    var state = PersistentState(currentTerm: 1)
    state.log.append(contentsOf: (0..<9).map { _ in LogEntry(term: 1, command: longCommand) })
    state.log.append(contentsOf: entries(1, "the last"))
    #expect(WriteAheadLog.frames(from: PersistentState(), to: state).count > 2)
    try open().save(state)
    #expect(try open().state == state)
  }

  @Test func `a file that's mostly obsolete is rewritten`() throws {
    var state = PersistentState(currentTerm: 1)
    let longCommand = Command(String(repeating: "x", count: 1_000_000))
    do {
      let file = try open()
      for term in 1...10 {
        state.log.truncate(after: 0)
        state.log.append(LogEntry(term: Term(term), command: longCommand))
        try file.save(state)
      }
      #expect(file.size > 10_000_000)
    }
    do {
      let file = try open()
      #expect(file.state == state)
      #expect(file.size < 1_100_000)
      state.log.append(contentsOf: entries(11, "after the rewrite"))
      try file.save(state)
    }
    #expect(try open().state == state)
  }

  @Test func `only one process can open a folder at a time`() throws {
    let file = try open()
    #expect(throws: StorageError.inUse(folder: scratch.folder.path)) { try open() }
    withExtendedLifetime(file) {}
  }

  @Test func `another server's log is rejected`() throws {
    try open().save(StateHistory.small.states[1])
    #expect(
      throws: StorageError.wrongOwner(path: scratch.log.path, owner: "S1", opener: "S2")
    ) { try open(2) }
  }

  @Test func `a log with an unknown version is rejected and left unchanged`() throws {
    let bytes = ParsedLog.header(server: 1, version: 7) + [1, 2, 3]
    try scratch.write(bytes)
    #expect(throws: StorageError.unknownVersion(file: scratch.log.path, version: 7)) { try open() }
    #expect(try scratch.bytes() == bytes)
  }

  @Test func `a file that isn't a log is rejected`() throws {
    try scratch.write(Array("This file contains only plain text.".utf8))
    #expect(throws: StorageError.notALog(file: scratch.log.path)) { try open() }
    try scratch.write(Array("This".utf8))
    #expect(throws: StorageError.notALog(file: scratch.log.path)) { try open() }
  }

  @Test func `a folder that can't be created produces a clear error`() throws {
    try scratch.write([])
    let folder = scratch.log.appendingPathComponent("below")
    let error = #expect(throws: (any Error).self) { try WriteAheadLog(folder, server: 1) }
    #expect("\(error!)" == "Not a directory (creating directory \(folder.path)).")
  }

  @Test func `storage errors have clear messages`() {
    let corrupt = StorageError.corrupt(file: "log", offset: 77, reason: "checksum mismatch")
    #expect(
      corrupt.description
        == "log is corrupt at byte 77: checksum mismatch. A torn write can't explain this. The "
        + "server won't start, because it may have acknowledged data that it can no longer read. "
        + "Don't delete its files or restore older copies, because it would forget entries and "
        + "votes. Leave it down while the others carry on. In chapter 10, replace it with a server "
        + "that has a new ID: at the `cluster` prompt, `remove` it and then `add`.")
    #expect(
      StorageError.inUse(folder: "node-1").description
        == "Another server is running in node-1. Only one process can use a folder at a time.")
    #expect(
      StorageError.wrongOwner(path: "log", owner: "S1", opener: "S2").description
        == "log belongs to S1, but this server is S2. Give the server the folder that it used "
        + "before. An empty one is safe only for a server that has never run, because the server "
        + "would forget its entries and votes.")
  }
}
