#if canImport(Glibc)
  public import Glibc
#elseif canImport(Musl)
  public import Musl
#else
  public import Darwin
#endif

/// A thread-local object reference that takes only a few nanoseconds to read.
///
/// Speed matters because `RuntimeHooks` reads a thread-local every time a job is enqueued.
public struct ThreadLocal<Object: AnyObject>: Sendable {
  @usableFromInline let key: pthread_key_t

  public init() {
    var key = pthread_key_t()
    precondition(pthread_key_create(&key, nil) == 0, "out of thread-local keys")
    self.key = key
  }

  /// The calling thread's object. It isn't retained, so the code that sets it must keep it alive.
  ///
  /// After editing an inlinable body, delete `.build`, or optimized modules keep the old one.
  @inlinable public var value: Object? {
    get { pthread_getspecific(key).map { Unmanaged<Object>.fromOpaque($0).takeUnretainedValue() } }
    nonmutating set {
      pthread_setspecific(
        key, newValue.map { UnsafeRawPointer(Unmanaged.passUnretained($0).toOpaque()) })
    }
  }
}

public enum RuntimeSymbol {
  /// Returns the address of a Swift runtime symbol, or nil if this runtime doesn't have it.
  public static func address(of name: String) -> UnsafeMutableRawPointer? {
    dlsym(dlopen(nil, RTLD_LAZY), name)
  }
}
