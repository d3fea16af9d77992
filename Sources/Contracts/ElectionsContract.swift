/// The requirements for your `State` in chapter 3: a server that takes part in electing at most one
/// leader per term (Raft, §5.1 and §5.2).
///
/// Every Raft server does this, so all the requirements are declared in `ServerContract`.
public protocol ElectionsContract: ServerContract {}
