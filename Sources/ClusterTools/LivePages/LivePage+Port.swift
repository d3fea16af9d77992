internal import Dashboard
internal import Foundation
internal import Grading
internal import Platform

extension LivePage {
  /// A page at a port; 0 is one that is free.
  ///
  /// - Throws: `WorkbookError`, where the port cannot be had.
  static func serving(
    _ scene: Mode, port: Int, command: @escaping CommandHandler
  ) throws -> LivePage {
    do {
      return try LivePage(
        scene, port: port, rng: SystemRandomNumberGenerator(), command: command)
    } catch let error where error.isAddressInUse {
      throw WorkbookError(
        "Another program has the port \(port). `--page` with another one, or none, helps.")
    } catch {
      throw WorkbookError("There is no page, since the system does not do its part: \(error).")
    }
  }
}
