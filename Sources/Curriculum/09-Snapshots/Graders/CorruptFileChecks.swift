internal import Contracts
internal import Grading
internal import Raft
internal import RaftTesting
internal import Simulator

/// 9.6: files from which no server may start.
extension SnapshotsChecks {
  @Checks static var corruptFiles: [Check] {
    // Kills: a start with an empty store, or with half of a snapshot.
    Check("9.6.damage", "Without its snapshot, or with a damaged file, a server does not start.") {
      runs in
      for last in [11, 6] {
        try runs.withServer(State.self, disk: DiskContents()) { scene in
          try await scene.server.open()
          await scene.follow(upTo: 6, applying: 6)
          try await scene.server.save()
          let old = scene.disk()
          await scene.takeSnapshot()
          await scene.follow(upTo: last, applying: 6)
          try await scene.server.save()
          let files = scene.disk().files
          func judge(_ changed: [(name: String, bytes: [UInt8])], _ happened: String) async throws {
            let disk = DiskContents(namedFiles: changed)
            guard let report = try? await scene.restarted(on: disk).server.report else { return }
            // It may have all entries in its log, too, or in another file.
            if await report.persistent == scene.persistent { return }
            try runs.expect(
              report.firstMismatch(after: 0, upTo: last) == nil, happened + " And S1 started.",
              report,
              reference: "an error")
          }
          for name in files.map(\.name) {
            let folder = SimulatedFolder(scene.disk(), in: scene.simulation)
            folder.isReadable = { $0 != name }
            guard let report = try? await scene.restarted(in: folder).server.report else {
              continue
            }
            try runs.expect(
              report.persistent.isEquivalent(to: await scene.persistent),
              "The disk failed to read “\(name)”. And S1 started.", report, reference: "an error")
          }
          // The last record of a log may be taken for a torn one, so this is in the first.
          for index in files.indices where files[index].bytes.count > 20 {
            var changed = files
            changed[index].bytes[5] ^= 4
            try await judge(changed, "One bit had changed in “\(files[index].name)”.")
          }
          // Where a new log has a new name, too, it does not show which file has the snapshot.
          guard let offset = files.firstIndex(where: { old[$0.name] == nil }),
            files.count(where: { old[$0.name] == nil }) == 1
          else { return }
          try await judge(
            files.filter { old[$0.name] != nil }, "The file with S1's snapshot was gone.")
          for byte in stride(from: 0, to: files[offset].bytes.count, by: 7) {
            var changed = files
            changed[offset].bytes[byte] ^= 4
            try await judge(changed, "One bit had changed in the file with S1's snapshot.")
          }
          var changed = files
          changed[offset].bytes =
            checksum(LogFixture.unreadableSnapshot.bytes).bytes
            + LogFixture.unreadableSnapshot.bytes
          try await judge(changed, "The snapshot's file was whole, but its contents were no store.")
        }
      }
    }

    Check("9.6.damage", "Without its log, a server that has a snapshot doesn't start.") { runs in
      try runs.withServer(State.self, disk: DiskContents()) { scene in
        try await scene.server.open()
        let logs = Set(scene.disk().files.map(\.name))
        try await scene.saveSnapshot(andEntriesUpTo: 8, applying: 3)
        let disk = DiskContents(namedFiles: scene.disk().files.filter { !logs.contains($0.name) })
        guard let state = try? await scene.restarted(on: disk).persistent else { return }
        try runs.expect(await state.includes(scene.persistent), "S1 started without its log.")
      }
    }.advising(
      "your server starts if it has a snapshot and no log, although it has lost its term and its "
        + "vote. It should throw `MissingLog`.")

    Check("9.6.failed", "If the disk fails during a start, `open` throws.") { runs in
      for operation in 1...12 {
        try runs.withServer(State.self, disk: DiskContents()) { scene in
          try await scene.server.open()
          try await scene.saveSnapshot(andEntriesUpTo: 8, applying: 3)
          let folder = SimulatedFolder(scene.disk(), in: scene.simulation)
          folder.faults[operation] = .ioError
          let start = try? await scene.restarted(in: folder)
          try runs.expect(
            start == nil || !folder.hasFailed,
            "While S1 started, its disk failed at operation \(operation).",
            [Fact("`open`", "returned")], reference: "throws")
        }
      }
    }

    Check(
      "9.6.gap", "Where entries are missing, `replay` throws a Gap.", calling: "replay(changes)"
    ) { runs in
      try runs.withServer(State.self) { scene in
        await scene.follow(upTo: 5, applying: 5)
        await scene.takeSnapshot()
        for (indices, last) in [([8], 5), ([7], 5), ([6, 8], 6), ([5, 6, 8], 6)]
          as [([Int], LogIndex)]
        {
          let right = Gap(after: last, before: LogIndex(indices[indices.count - 1]))
          var said = "returned"
          do {
            _ = try await scene.server.replay(
              indices.map { .entries([LogFixture.entry($0)], after: LogIndex($0 - 1)) })
          } catch {
            if error as? Gap == right { continue }
            said = "threw: \(error)"
          }
          throw runs.violation(
            "S1 has a snapshot up to 5, and the log's file has the entries \(indices).",
            [Fact("`replay`", said)], reference: "throws: \(right)")
        }
      }
    }
  }
}
