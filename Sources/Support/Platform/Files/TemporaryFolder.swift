package import Foundation

/// Calls `body` with a new, empty folder, and deletes the folder afterward.
package func withTemporaryFolder<Result>(_ body: (URL) async throws -> Result) async throws
  -> Result
{
  let folder: URL = URL.temporaryDirectory.appending(path: "workbook-\(UUID())")
  try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
  defer { try? FileManager.default.removeItem(at: folder) }
  return try await body(folder)
}
