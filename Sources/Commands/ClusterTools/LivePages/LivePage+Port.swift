internal import Dashboard
internal import Platform

extension LivePage {
  /// Serves a page on `port`, or on any free port if `port` is 0.
  ///
  /// - Throws: `WorkbookError` if the port is unavailable.
  static func serving(_ mode: LivePageMode, port: Int, run: @escaping CommandHandler) throws
    -> LivePage
  {
    do {
      return try LivePage(mode, port: port, rng: SystemRandomNumberGenerator(), command: run)
    } catch let error where error.isAddressInUse {
      throw WorkbookError(
        "Port \(port) is already in use. Pass a different port to `--page`, or omit the option.")
    } catch {
      throw WorkbookError("Can't serve the page: \(error).")
    }
  }
}
