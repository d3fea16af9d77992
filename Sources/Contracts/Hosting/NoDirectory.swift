/// A placeholder for chapters 3 and 4, where the host persists the server's state.
struct NoDirectory: DataDirectory {
  struct UnavailableError: Error, CustomStringConvertible {
    var description: String { "This server has no data directory. Its host persists its state." }
  }

  func read(_ file: String) async throws -> [UInt8]? { throw UnavailableError() }
  func append(_ bytes: [UInt8], to file: String) async throws { throw UnavailableError() }
  func truncate(_ file: String, to length: Int) async throws { throw UnavailableError() }
  func sync(_ file: String) async throws { throw UnavailableError() }
  func rename(_ source: String, to destination: String) async throws { throw UnavailableError() }
  func syncDirectory() async throws { throw UnavailableError() }
}
