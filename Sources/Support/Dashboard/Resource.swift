internal import Foundation

/// The files in `Resources`.
///
/// They're read at run time, because embedding them in the code takes 20 seconds to compile.
enum Resource {
  /// Returns the contents of the named files, one after another.
  static func contents(of names: String...) -> Data {
    names.reduce(into: Data()) { contents, name in
      guard let file = Bundle.module.url(forResource: name, withExtension: nil),
        let data = try? Data(contentsOf: file)
      else { preconditionFailure("The build has no \(name). Delete .build and try again.") }
      contents.append(data)
    }
  }
}
