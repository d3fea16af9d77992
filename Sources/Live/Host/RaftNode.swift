public import Contracts
internal import Lab
public import Platform

/// One server of a cluster, hosted by this process: on TCP, on a real clock, on a real disk.
///
/// The code that ran in the simulator runs here unchanged. The host keeps the same promises: no
/// message leaves the server before its promises are on the disk, and handling an expiry or a
/// message is one step.
public final class RaftNode: @unchecked Sendable {
  /// The addresses at which this node listens: to clients, and to the other servers.
  public let client, peer: SocketAddress
  private let world: HostWorld
  private let host: any AnyServerHost
  private let links: Links
  private let door: PeerDoor
  private let port: ClientPort
  /// Whether it was stopped. Of the loop's thread.
  private var isOver = false

  /// What a node reports to the program that runs it.
  public struct Listeners: Sendable {
    let note: @Sendable (String) -> Void
    let fail: @Sendable (DiskProblem) -> Void
    let begin: @Sendable (_ client: SocketAddress, _ peer: SocketAddress) -> Void

    /// - Parameters:
    ///   - note: called with a sentence that a person may want to read.
    ///   - fail: called when the disk fails, or what is on it cannot be used. Nothing leaves the
    ///     server from then on.
    ///   - begin: called once the server has read what it had saved, and takes requests, with its
    ///     addresses for clients and for the other servers.
    public init(
      note: @escaping @Sendable (String) -> Void,
      fail: @escaping @Sendable (DiskProblem) -> Void,
      begin: @escaping @Sendable (SocketAddress, SocketAddress) -> Void = { _, _ in }
    ) {
      self.note = note
      self.fail = fail
      self.begin = begin
    }
  }

  /// Opens the log, takes the ports, and starts the server.
  ///
  /// - Parameter chapter: the number of the server's chapter.
  /// - Throws: `DiskProblem` where the log cannot be used, `SystemError` where a system call fails:
  ///   `isAddressInUse` says whether another program has the port.
  public convenience init<Server: ElectionsChapter>(
    _: Server.Type, of chapter: Int, _ settings: NodeSettings, on loop: EventLoop,
    chance: any RandomNumberGenerator & Sendable, _ listeners: Listeners
  ) throws {
    try self.init(Server.self, chapter, nil, settings, NodeLimits(), loop, chance, listeners)
  }

  /// The same for a server that takes commands.
  public convenience init<Server: ReplicationChapter>(
    _: Server.Type, of chapter: Int, _ settings: NodeSettings, on loop: EventLoop,
    chance: any RandomNumberGenerator & Sendable, _ listeners: Listeners
  ) throws {
    try self.init(
      Server.self, chapter, Commands(), settings, NodeLimits(), loop, chance, listeners)
  }

  /// The same for a server that also saves by itself.
  public convenience init<Server: DisksChapter>(
    _: Server.Type, of chapter: Int, _ settings: NodeSettings, on loop: EventLoop,
    chance: any RandomNumberGenerator & Sendable, _ listeners: Listeners
  ) throws {
    try self.init(
      Server.self, chapter, Commands(), saving: Saving(), settings, NodeLimits(), loop, chance,
      listeners)
  }

  init<Server: RaftServer>(
    _: Server.Type, _ chapter: Int, _ commands: Commands<Server>?,
    saving: Saving<Server>? = nil, _ settings: NodeSettings,
    _ limits: NodeLimits, _ loop: EventLoop, _ chance: any RandomNumberGenerator & Sendable,
    _ listeners: Listeners
  ) throws {
    guard let own = settings.servers[settings.id] else {
      preconditionFailure("\(settings.id) is none of the cluster's servers")
    }
    let fail = { @Sendable (error: any Error) in
      loop.perform { listeners.fail(DiskProblem(error)) }
    }
    let storage = try Storage.open(
      settings, chapter, isOwn: saving != nil, note: listeners.note, onFailure: fail)
    let tracer = try Self.tracer(settings, chapter, listeners.note)
    let peerListener = try Listener(at: own.peer, on: loop)
    let clientListener = try Listener(at: settings.client, on: loop)
    let world = HostWorld(
      settings: settings, limits: limits, loop: loop, storage: storage,
      outbox: Outbox(loop, storage, tracer, onFailure: fail), chance: Chance(chance),
      traffic: Traffic(of: settings.id, tracer, since: MonotonicClock.nanoseconds),
      tracer: tracer)
    let notices = Notices(listeners.note)
    let links = Links(world, notices)
    let host = ServerHost<Server>(world, commands, saving) { links.ask($0) }
    let door = PeerDoor(peerListener, world, links, host, notices)
    let service = Service(world, chapter: chapter, host, links, door)
    let port = ClientPort(clientListener, limits) {
      service.carryOut($0, for: $1, then: $2)
    } handler: {
      service.handle($0, then: $1)
    }
    service.port = port
    (client, peer) = (clientListener.address, peerListener.address)
    (self.world, self.host, self.links, self.door, self.port) = (world, host, links, door, port)
    host.start { [self] in
      guard !isOver else { return }
      door.start()
      port.start()
      links.start()
      sweepLater()
      listeners.begin(clientListener.address, peerListener.address)
    }
  }

  private static func tracer(
    _ settings: NodeSettings, _ chapter: Int, _ note: @escaping @Sendable (String) -> Void
  ) throws(DiskProblem) -> Tracer? {
    let teller = settings.tellsRoles ? RoleTeller(of: settings.id, note) : nil
    guard let wanted = settings.trace else {
      return teller.map { Tracer(nil, $0, of: settings.id) }
    }
    let header = Trace.Header(
      chapter: chapter, servers: settings.servers.count, seed: nil, scenario: "\(settings.id)")
    let file = try TraceFile(
      wanted.file, of: settings.id, header: header,
      since: wanted.start ?? MonotonicClock.nanoseconds)
    return Tracer(file, teller, of: settings.id)
  }

  /// Closes every connection, and delivers nothing any more.
  public func stop() {
    world.loop.execute { [self] in
      isOver = true
      port.end()
      door.end()
      links.end()
      host.end()
    }
  }

  /// Looks after connections that have taken too long, ten times a second.
  private func sweepLater() {
    world.loop.after(100_000_000) { [weak self] in
      guard let self, !isOver else { return }
      let now = MonotonicClock.nanoseconds
      // Asked twice: where this process itself has stood still, answers may wait to be read.
      let wasAlone = links.isAlone
      links.sweep(now)
      door.sweep(now)
      let limits = world.limits
      port.sweep(
        now, patience: wasAlone && links.isAlone ? limits.patienceAlone : limits.patience)
      sweepLater()
    }
  }
}

/// The disk cannot be used, in a sentence.
public struct DiskProblem: Error, Hashable, Sendable, CustomStringConvertible {
  public let description: String

  init(_ error: any Error) { description = "\(error)" }
  init(_ sentence: String) { description = sentence }
}
