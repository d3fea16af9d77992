#if canImport(Glibc)
  @preconcurrency internal import Glibc
#elseif canImport(Musl)
  @preconcurrency internal import Musl
#else
  @preconcurrency internal import Darwin
#endif

extension ProcessGuard {
  /// Makes standard output line-buffered, so that a crash doesn't lose what was printed before it.
  public static func enableLineBuffering() { setvbuf(stdout, nil, Int32(_IOLBF), 0) }
}
