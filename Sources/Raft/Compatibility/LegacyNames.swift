// The released names of declarations that have since been renamed. Deprecating a name in a
// distant version moves it down an editor's completions, without a warning for code that uses it.

@_documentation(visibility: internal)
extension AnyMessage.Kind {
  @available(swift, deprecated: 100000)
  public var number: Int { tag }
}

@_documentation(visibility: internal)
extension AppendEntries {
  @available(swift, deprecated: 100000)
  public typealias Conflict = ConflictHint
}

@_documentation(visibility: internal)
extension Command {
  @available(swift, deprecated: 100000)
  public init(servers: [ServerID]) { self.init(configuration: servers) }

  @available(swift, deprecated: 100000)
  public var servers: [ServerID]? { configuration }
}

@_documentation(visibility: internal)
extension Log {
  @available(swift, deprecated: 100000)
  public typealias Place = Lookup
  @available(swift, deprecated: 100000)
  public typealias Change = Difference

  @_disfavoredOverload
  @available(swift, deprecated: 100000)
  public init(_ entries: [LogEntry], after baseIndex: LogIndex = 0, of baseTerm: Term = 0) {
    self.init(entries, baseIndex: baseIndex, baseTerm: baseTerm)
  }

  @available(swift, deprecated: 100000)
  public func place(at index: LogIndex) -> Place { lookup(index) }
}

@_documentation(visibility: internal)
extension Log.Difference {
  @available(swift, deprecated: 100000)
  public init(kept: LogIndex, appended: [LogEntry]) {
    self.init(lastCommonIndex: kept, appended: appended)
  }

  @available(swift, deprecated: 100000)
  public var kept: LogIndex { lastCommonIndex }
}

@_documentation(visibility: internal)
extension Quorum {
  @available(swift, deprecated: 100000)
  public var servers: Int { clusterSize }
}

@_documentation(visibility: internal)
extension ReadIndex {
  @available(swift, deprecated: 100000)
  public init(term: Term, readerID: ServerID) { self.init(term: term, followerID: readerID) }

  @available(swift, deprecated: 100000)
  public var readerID: ServerID { followerID }
}

@_documentation(visibility: internal)
extension Snapshot {
  @available(swift, deprecated: 100000)
  public init(
    lastIncludedIndex: LogIndex, lastIncludedTerm: Term, servers: [ServerID], contents: [UInt8]
  ) {
    self.init(
      lastIncludedIndex: lastIncludedIndex, lastIncludedTerm: lastIncludedTerm,
      configuration: servers, data: contents)
  }

  @available(swift, deprecated: 100000)
  public var servers: [ServerID] { configuration }
  @available(swift, deprecated: 100000)
  public var contents: [UInt8] { data }
}
