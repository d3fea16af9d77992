internal import Platform
public import Raft

/// A table of a cluster's logs, drawn like Figures 6 and 7 of the paper: one row per server, with a
/// term in each cell.
///
/// A vertical bar marks each server's commit index, and compacted entries are shaded. If the logs
/// are too long to fit, only the last entries are shown.
public struct LogTable: Hashable, Sendable {
  public struct Row: Hashable, Sendable {
    public let server: ServerID
    /// Nil if the server is down, in which case the row shows the log on its disk.
    public let role: Role?
    public let term: Term
    public let log: Log
    public var commitIndex: LogIndex = 0

    fileprivate var label: String {
      let status =
        switch role {
        case nil: "\(server) down"
        case .follower: "\(server) term \(term)"
        case .candidate: "\(server) candidate in term \(term)"
        case .leader: "\(server) leads term \(term)"
        }
      return status + (log.baseIndex > 0 ? ", snapshot up to \(log.baseIndex)" : "")
    }
  }

  public let rows: [Row]

  /// Returns a header and one line per server, at most `width` columns wide.
  public func lines(width: Int = 100) -> [String] {
    let labels = rows.map(\.label)
    let labelWidth = (labels.map(\.count).max() ?? 0) + 2
    let last = rows.map { max($0.log.lastIndex, $0.commitIndex) }.max() ?? 0
    guard last > 0 else { return labels.map { $0.padded(to: labelWidth) + "no entries" } }
    let termWidth = rows.map { $0.log.lastTerm.description.count }.max() ?? 1
    // Leave room for a space before each cell and the commit bar after it.
    let cellWidth = max(last.description.count, termWidth) + 2
    let columnCount = max(1, (width - labelWidth - 2) / cellWidth)
    let first = LogIndex(max(1, last.number - columnCount + 1))
    let visibleIndices = (first.number...last.number).map { LogIndex($0) }
    let start = first > 1 ? "… " : "  "
    let header = visibleIndices.map { $0.description.rightAligned(to: cellWidth - 1) + " " }
      .joined()
    return [("index".padded(to: labelWidth) + start + header).trimmingTrailingWhitespace]
      + zip(rows, labels).map { row, label in
        (label.padded(to: labelWidth) + start + row.cells(visibleIndices, cellWidth))
          .trimmingTrailingWhitespace
      }
  }
}

extension LogTable.Row {
  fileprivate func cells(_ visibleIndices: [LogIndex], _ width: Int) -> String {
    if let first = visibleIndices.first, log.lastIndex < first {
      return log.lastIndex == 0 ? "  empty" : "  ends at \(log.lastIndex)"
    }
    return visibleIndices.map { index in
      let term = index <= log.baseIndex ? "░" : log.term(at: index)?.description ?? ""
      let bar = index == commitIndex && role != nil ? "│" : " "
      return term.rightAligned(to: width - 1) + bar
    }.joined()
  }
}

extension Cluster {
  /// The servers' current logs. A server that's down shows the log on its disk.
  public var logTable: LogTable {
    let rows = machines.map { machine in
      let state = machine.incarnation?.state
      let persistent = state?.persistent ?? machine.disk
      return LogTable.Row(
        server: machine.id, role: state?.role, term: persistent.currentTerm, log: persistent.log,
        commitIndex: state?.commitIndex ?? 0)
    }
    return LogTable(rows: rows)
  }
}
