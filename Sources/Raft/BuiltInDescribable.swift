/// A type that prints briefly, unless a learner has given it a `description` of their own.
///
/// The conformance is to `CustomDebugStringConvertible`, because `print` prefers a description that
/// a learner adds. Swift ignores a second conformance, so `print` can't use a learner's own
/// `debugDescription`.
@_documentation(visibility: internal)
public protocol BuiltInDescribable: CustomDebugStringConvertible {
  /// A description whose length and cost don't depend on the size of a log or a snapshot.
  var builtInDescription: String { get }
}

// The constraint makes this the more specific of the two properties, so it's the one that a call
// finds. That lets a learner build their `description` on it.
extension BuiltInDescribable where Self: Equatable {
  /// The built-in description. If a learner declares this property too, a call means theirs.
  @_disfavoredOverload
  public var debugDescription: String { builtInDescription }
}

extension BuiltInDescribable {
  /// What an array or an optional shows for this value, since they ask for a debug description.
  @_documentation(visibility: internal) @_disfavoredOverload
  @_implements(CustomDebugStringConvertible,debugDescription)
  public var descriptionAsElement: String {
    let type: ObjectIdentifier = ObjectIdentifier(Self.self)
    guard let own = self as? any CustomStringConvertible, !typesBeingDescribed.contains(type) else {
      return builtInDescription
    }
    return $typesBeingDescribed.withValue(typesBeingDescribed + [type]) { own.description }
  }
}

/// A learner's `description` may call `String(reflecting: self)`, which would never return.
@TaskLocal private var typesBeingDescribed: [ObjectIdentifier] = []
