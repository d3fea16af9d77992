import Contracts
import Raft

/// Creates S1 of three through the protocol, as hosts do, with no timers and no network.
func makeServer<Server: ServerContract>(_: Server.Type, _ folder: (any DataDirectory)? = nil)
  -> Server
{
  Server(
    ServerSetup(
      id: 1, peers: [2, 3], network: NoNetwork(), electionTimer: StubTimer(),
      heartbeatTimer: StubTimer(), directory: folder))
}

private struct StubTimer: RestartableTimer {
  func restart() {}
  func stop() {}
  func fire() {}
}
