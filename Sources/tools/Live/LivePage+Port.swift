internal import Foundation
internal import Lab
internal import Live
internal import Platform

extension LivePage {
  /// A page at a port; 0 is one that is free.
  ///
  /// - Throws: `Trouble`, where the port cannot be had.
  static func serving(
    _ scene: Scene, port: Int, command: @escaping Command
  ) throws -> LivePage {
    do {
      return try LivePage(
        scene, port: port, chance: SystemRandomNumberGenerator(), command: command)
    } catch let error where error.isAddressInUse {
      throw Trouble(
        "Another program has the port \(port). `--page` with another one, or none, helps.")
    } catch {
      throw Trouble("There is no page, since the system does not do its part: \(error).")
    }
  }
}
