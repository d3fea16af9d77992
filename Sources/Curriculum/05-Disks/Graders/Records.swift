internal import Contracts
internal import Lab
internal import Raft

/// 5.1 and 5.2: a record, and a file of records. No check knows what a record looks like.
extension DisksChecks {
  @Checks static var aRecord: [Check] {
    Check.rule(
      "5.1.all-of-it", "A record holds its change: another change gives another record.",
      calling: "record(of: change)", of: State.self
    ) { server, runs in
      let records = Examples.withLong.map { server.record(of: $0) }
      for (place, record) in records.enumerated() {
        let change = Examples.withLong[place]
        if let other = records[..<place].firstIndex(of: record) {
          throw runs.broken(
            "Two changes have the same record.",
            [Fact("one is", Examples.changes[other].told), Fact("the other", change.told)])
        }
        guard record.count < change.bytes.count else { continue }
        throw runs.broken(
          "The record is shorter than the change's own bytes.",
          [Fact("the change", change.told), Fact("its record", "\(record.count) bytes")],
          reference: "\(change.bytes.count) bytes, and what a reader needs besides")
      }
    }

    Check.rule(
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

  @Checks static var reading: [Check] {
    Check.rule(
      "5.2.reads-back", "What was written is read again: every change, in order.", calling: call,
      of: State.self
    ) { server, runs in
      // One message may bring more than a megabyte. With another format than the text's, that may
      // take a right reader longer than a check may run.
      let (record, own) = (server.record(of: Examples.long), Examples.long.bytes)
      let isUsual = record.count == own.count + 12 && UInt32(record[8..<12]) == checksum(own)
      let large = Examples.entry(3, String(repeating: "x", count: 1_100_000))
      let all = Examples.withLong + (isUsual ? [.entries([large], after: 4)] : [])
      for count in 0...all.count {
        let changes = Array(all.prefix(count))
        let bytes = changes.flatMap { server.record(of: $0) }
        let read = Result { try server.records(in: bytes) }
        if let read = try? read.get(), read.changes == changes, read.length == bytes.count {
          continue
        }
        throw runs.broken(
          "The file has \(count) whole records, in \(bytes.count) bytes.",
          [Fact("records(in:)", told(read))], reference: "\(count) changes, \(bytes.count) bytes")
      }
    }

    // Kills: an error where a write was cut short; a length that includes the torn record.
    Check.rule(
      "5.2.torn-end",
      "A power cut may leave the beginning of the last record, up to any byte: it does not count.",
      calling: call, of: State.self
    ) { server, runs in
      let (bytes, starts) = file(by: server)
      for place in starts.indices {
        let end = place + 1 < starts.count ? starts[place + 1] : bytes.count
        for length in starts[place]..<end {
          let read = Result { try server.records(in: Array(bytes[..<length])) }
          if let read = try? read.get(), read.changes == Array(Examples.changes.prefix(place)),
            read.length == starts[place]
          {
            continue
          }
          throw runs.broken(
            "Of the last record, \(length - starts[place]) of \(end - starts[place]) bytes were "
              + "written when the power was cut.", [Fact("records(in:)", told(read))],
            reference: "\(place) changes, \(starts[place]) bytes")
        }
      }
    }

    // Kills: damage taken for the torn end, so that all after it is dropped; a record left out; a
    // length that nothing protects; a checksum that only adds up, or covers a part of the bytes.
    Check.rule(
      "5.2.damage",
      "Where all bytes of a record are there and some are wrong, the file is damaged: that is an "
        + "error, with the place.", calling: call, of: State.self
    ) { server, runs in
      let (bytes, starts) = file(by: server)
      for (start, end) in zip(starts, starts.dropFirst()) {
        for place in start..<end {
          for bit in [0, 3, 7] as [UInt8] {
            var damaged = bytes
            damaged[place] ^= 1 << bit
            try judge(damaged, "A bit has flipped", place, in: start, by: server, runs)
          }
          guard place + 1 < end, bytes[place] != bytes[place + 1] else { continue }
          var damaged = bytes
          damaged.swapAt(place, place + 1)
          try judge(damaged, "Two bytes are swapped", place, in: start, by: server, runs)
        }
        var damaged = bytes
        damaged.replaceSubrange(start..<end, with: repeatElement(0, count: end - start))
        if !Result(catching: { try server.records(in: damaged) }).isFailure {
          try judge(damaged, "All is 0", start, in: start, by: server, runs)
        }
      }
      // Of the last record, a wrong length may look like a torn end. In the middle of a long one
      // stands the change itself, whatever a record looks like.
      let long = server.record(of: Examples.long)
      for place in [long.count / 5, long.count / 2, long.count - 9] {
        var damaged = bytes + long
        damaged[bytes.count + place] ^= 1
        try judge(
          damaged, of: Examples.withLong, "A bit has flipped", bytes.count + place,
          in: bytes.count, by: server, runs)
      }
      var damaged = bytes
      for _ in 1...30 { damaged += long }
      let middle = (starts[1] + starts[2]) / 2
      damaged[middle] ^= 1
      try judge(
        damaged, "The file is long. A bit has flipped", middle, in: starts[1], by: server, runs)
    }
  }

  /// A file of the examples, and where each of its records begins.
  private static func file(by server: isolated State) -> (bytes: [UInt8], starts: [Int]) {
    Examples.changes.reduce(into: ([], [])) { file, change in
      file.1.append(file.0.count)
      file.0 += server.record(of: change)
    }
  }

  private static var call: String { "records(in: bytes)" }

  private static func judge(
    _ damaged: [UInt8], of changes: [Change] = Examples.changes, _ what: String, _ place: Int,
    in start: Int, by server: isolated State, _ runs: CheckRuns
  ) throws {
    let read = Result { try server.records(in: damaged) }
    if case .failure(let error as Damage) = read, error.offset == start { return }
    // Some records have bytes that say nothing.
    if let read = try? read.get(), read.changes == changes, read.length == damaged.count { return }
    throw runs.broken(
      "\(what) in byte \(place - start) of a record, all of whose bytes are there.",
      [Fact("records(in:)", told(read))],
      reference: "it throws Damage(at: \(start), …). Where `record` writes nothing that would show "
        + "it, begin there")
  }

  private static func told(_ read: Result<(changes: [Change], length: Int), any Error>) -> String {
    switch read {
    case .success(let read): "\(read.changes.count) changes, \(read.length) bytes"
    case .failure(let error as Damage): "throws Damage(at: \(error.offset), …)"
    case .failure(let error): "throws \(error)"
    }
  }
}
