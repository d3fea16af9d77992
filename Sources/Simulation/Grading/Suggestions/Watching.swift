/// How `watch` is running. It holds the terminal, so its advice can't simply name a command.
package struct Watching: Hashable, Sendable {
  package let readsKeys: Bool
  /// Whether a save in another chapter moves it there.
  package let followsSaves: Bool

  package init(readsKeys: Bool, followsSaves: Bool) {
    self.readsKeys = readsKeys
    self.followsSaves = followsSaves
  }
}
