internal import Contracts
internal import Grading
internal import Raft

/// 5.1 and 5.2: a record, and a file of records. No check knows what a record looks like.
extension DisksChecks {
  @Checks static var encodingChecks: [Check] {
    Check.synchronous(
      "5.1.all-of-it", "A record holds its change: another change gives another record.",
      calling: "record(of: change)", of: State.self
    ) { server, runs in
      let records = DiskFixtures.allChanges.map { server.record(of: $0) }
      for (place, record) in records.enumerated() {
        let change = DiskFixtures.allChanges[place]
        if let other = records[..<place].firstIndex(of: record) {
          throw runs.violation(
            "Two changes have the same record.",
            [
              Fact("one is", DiskFixtures.changes[other].shortDescription),
              Fact("the other", change.shortDescription),
            ])
        }
        guard record.count < change.bytes.count else { continue }
        throw runs.violation(
          "The record is shorter than the change's own bytes.",
          [
            Fact("the change", change.shortDescription),
            Fact("its record", "\(record.count) bytes"),
          ],
          reference: "\(change.bytes.count) bytes, and what a reader needs besides")
      }
    }

    Check.synchronous(
      "5.1.checksum",
      "A record says something of its bytes, too: else no reader notices a bit that flipped.",
      calling: "record(of: change)", of: State.self
    ) { server, runs in
      let one = server.record(of: .promise(term: 1, votedFor: 2))
      let other = server.record(of: .promise(term: 1, votedFor: 3))
      let different = zip(one, other).count { $0 != $1 } + abs(one.count - other.count)
      try runs.expect(
        different > 1,
        "Two changes differ in one byte, and so do their records.",
        [Fact("the changes", "a vote for S2, and one for S3")],
        reference: "a checksum that differs, too")
    }
  }

  @Checks static var decodingChecks: [Check] {
    Check.synchronous(
      "5.2.reads-back", "What was written is read again: every change, in order.",
      calling: recordsCall,
      of: State.self
    ) { server, runs in
      // One message may bring more than a megabyte. With another format than the text's, that may
      // take a right reader longer than a check may run.
      let (record, own) = (
        server.record(of: DiskFixtures.longChange), DiskFixtures.longChange.bytes
      )
      let isUsual = record.count == own.count + 12 && UInt32(record[8..<12]) == checksum(own)
      let large = DiskFixtures.entry(3, String(repeating: "x", count: 1_100_000))
      let all = DiskFixtures.allChanges + (isUsual ? [.entries([large], after: 4)] : [])
      for count in 0...all.count {
        let changes = Array(all.prefix(count))
        let bytes = changes.flatMap { server.record(of: $0) }
        let read = Result { try server.records(in: bytes) }
        if let read = try? read.get(), read.changes == changes, read.length == bytes.count {
          continue
        }
        throw runs.violation(
          "The file has \(count) whole records, in \(bytes.count) bytes.",
          [Fact("records(in:)", describeRead(read))],
          reference: "\(count) changes, \(bytes.count) bytes")
      }
    }

    // Kills: an error where a write was cut short; a length that includes the torn record.
    Check.synchronous(
      "5.2.torn-end",
      "A power cut may leave the beginning of the last record, up to any byte: it does not count.",
      calling: recordsCall, of: State.self
    ) { server, runs in
      let (bytes, starts) = sampleFile(by: server)
      for place in starts.indices {
        let end = place + 1 < starts.count ? starts[place + 1] : bytes.count
        for length in starts[place]..<end {
          let read = Result { try server.records(in: Array(bytes[..<length])) }
          if let read = try? read.get(), read.changes == Array(DiskFixtures.changes.prefix(place)),
            read.length == starts[place]
          {
            continue
          }
          throw runs.violation(
            "Of the last record, \(length - starts[place]) of \(end - starts[place]) bytes were "
              + "written when the power was cut.", [Fact("records(in:)", describeRead(read))],
            reference: "\(place) changes, \(starts[place]) bytes")
        }
      }
    }

    // Kills: damage taken for the torn end, so that all after it is dropped; a record left out; a
    // length that nothing protects; a checksum that only adds up, or covers a part of the bytes.
    Check.synchronous(
      "5.2.damage",
      "Where all bytes of a record are there and some are wrong, the file is damaged: that is an "
        + "error, with the place.", calling: recordsCall, of: State.self
    ) { server, runs in
      let (bytes, starts) = sampleFile(by: server)
      for (start, end) in zip(starts, starts.dropFirst()) {
        for place in start..<end {
          for bit in [0, 3, 7] as [UInt8] {
            var damaged = bytes
            damaged[place] ^= 1 << bit
            try expectCorruption(damaged, "A bit has flipped", place, in: start, by: server, runs)
          }
          guard place + 1 < end, bytes[place] != bytes[place + 1] else { continue }
          var damaged = bytes
          damaged.swapAt(place, place + 1)
          try expectCorruption(damaged, "Two bytes are swapped", place, in: start, by: server, runs)
        }
        var damaged = bytes
        damaged.replaceSubrange(start..<end, with: repeatElement(0, count: end - start))
        if !Result(catching: { try server.records(in: damaged) }).isFailure {
          try expectCorruption(damaged, "All is 0", start, in: start, by: server, runs)
        }
      }
      // Of the last record, a wrong length may look like a torn end. In the middle of a long one
      // stands the change itself, whatever a record looks like.
      let long = server.record(of: DiskFixtures.longChange)
      for place in [long.count / 5, long.count / 2, long.count - 9] {
        var damaged = bytes + long
        damaged[bytes.count + place] ^= 1
        try expectCorruption(
          damaged, of: DiskFixtures.allChanges, "A bit has flipped", bytes.count + place,
          in: bytes.count, by: server, runs)
      }
      var damaged = bytes
      for _ in 1...30 { damaged += long }
      let middle = (starts[1] + starts[2]) / 2
      damaged[middle] ^= 1
      try expectCorruption(
        damaged, "The file is long. A bit has flipped", middle, in: starts[1], by: server, runs)
    }
  }

  /// A file of the examples, and where each of its records begins.
  private static func sampleFile(by server: isolated State) -> (bytes: [UInt8], starts: [Int]) {
    DiskFixtures.changes.reduce(into: ([], [])) { file, change in
      file.1.append(file.0.count)
      file.0 += server.record(of: change)
    }
  }

  private static var recordsCall: String { "records(in: bytes)" }

  private static func expectCorruption(
    _ damaged: [UInt8], of changes: [Change] = DiskFixtures.changes, _ what: String, _ place: Int,
    in start: Int, by server: isolated State, _ runs: CheckContext
  ) throws {
    let read = Result { try server.records(in: damaged) }
    if case .failure(let error as Damage) = read, error.offset == start { return }
    // Some records have bytes that say nothing.
    if let read = try? read.get(), read.changes == changes, read.length == damaged.count { return }
    throw runs.violation(
      "\(what) in byte \(place - start) of a record, all of whose bytes are there.",
      [Fact("records(in:)", describeRead(read))],
      reference: "it throws Damage(at: \(start), …). Where `record` writes nothing that would show "
        + "it, begin there")
  }

  private static func describeRead(_ read: Result<(changes: [Change], length: Int), any Error>)
    -> String
  {
    switch read {
    case .success(let read): "\(read.changes.count) changes, \(read.length) bytes"
    case .failure(let error as Damage): "throws Damage(at: \(error.offset), …)"
    case .failure(let error): "throws \(error)"
    }
  }
}
