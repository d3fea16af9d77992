package import Feedback
package import Foundation
package import Platform

extension CommandContext {
  var packageBuilder: PackageBuilder {
    PackageBuilder(root: root, environment: environment, executable: executable)
  }
}

extension PackageBuilder {
  /// Builds a product while showing the progress, and returns its location or the errors.
  ///
  /// - Parameter activity: The progress message, such as "building chapter 1".
  package func build(_ product: String, activity: String = "building", console: Console)
    async throws -> Result<URL, BuildLog>
  {
    let folder: URL = products ?? root.appendingPathComponent(".build/debug")
    if !FileManager.default.fileExists(atPath: folder.appendingPathComponent(product).path) {
      console.writeError("This is the first build of \(product), so it can take a minute or two.")
    }
    let progress = ProgressIndicator("\(activity) …", console: console)
    defer { progress.end() }
    // If a save canceled this, autosave could keep a first build from ever finishing.
    let result: Result<URL, Failure> = try await withoutCancellation {
      // In Swift 6.3.1, Swift Build sometimes loses the compiler's errors.
      try await build(
        product, retryingIf: { BuildLog(lines: $0, root: root).isMissingErrors },
        onWait: console.writeError, onProgress: { progress.update("\(activity) … \($0)") })
    }
    return result.mapError { BuildLog(lines: $0.lines, root: root) }
  }
}
