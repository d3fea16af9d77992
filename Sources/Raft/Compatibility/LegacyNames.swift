// The released names of declarations that have since been renamed.

@_documentation(visibility: internal)
extension AnyMessage.Kind {
  public var number: Int { tag }
}

@_documentation(visibility: internal)
extension AppendEntries {
  public typealias Conflict = ConflictHint
}

@_documentation(visibility: internal)
extension Command {
  public init(servers: [ServerID]) { self.init(configuration: servers) }

  public var servers: [ServerID]? { configuration }
}

@_documentation(visibility: internal)
extension Log {
  public typealias Place = Lookup
  public typealias Change = Difference

  @_disfavoredOverload
  public init(_ entries: [LogEntry], after baseIndex: LogIndex = 0, of baseTerm: Term = 0) {
    self.init(entries, baseIndex: baseIndex, baseTerm: baseTerm)
  }

  public func place(at index: LogIndex) -> Place { lookup(index) }
}

@_documentation(visibility: internal)
extension Log.Difference {
  public init(kept: LogIndex, appended: [LogEntry]) {
    self.init(lastCommonIndex: kept, appended: appended)
  }

  public var kept: LogIndex { lastCommonIndex }
}

@_documentation(visibility: internal)
extension Quorum {
  public var servers: Int { clusterSize }
}

@_documentation(visibility: internal)
extension ReadIndex {
  public init(term: Term, readerID: ServerID) { self.init(term: term, followerID: readerID) }

  public var readerID: ServerID { followerID }
}

@_documentation(visibility: internal)
extension Snapshot {
  public init(
    lastIncludedIndex: LogIndex, lastIncludedTerm: Term, servers: [ServerID], contents: [UInt8]
  ) {
    self.init(
      lastIncludedIndex: lastIncludedIndex, lastIncludedTerm: lastIncludedTerm,
      configuration: servers, data: contents)
  }

  public var servers: [ServerID] { configuration }
  public var contents: [UInt8] { data }
}
