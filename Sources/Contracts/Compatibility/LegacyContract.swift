/// Marks a `State` of the legacy edition, which the releases up to 8ef8ee86 shipped.
@_documentation(visibility: internal)
public protocol LegacyContract {}
