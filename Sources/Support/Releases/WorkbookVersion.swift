package enum WorkbookVersion {
  /// The version of this code, which `--version` and `doctor` print.
  package static let current: String = "3.1.0"
}
