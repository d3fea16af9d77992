/// Whose code a command runs, as chosen by `--of` and `--solution`.
package enum CodeSelection: Hashable, Codable, Sendable {
  /// The code in this workbook's own chapters.
  case own
  case solution
  case learner(folder: String)
  /// Several answers in one cluster.
  case mixed(folders: [String], includesSolution: Bool)

  /// Selects one answer. The solution takes precedence over a learner's folder.
  package init(_ target: GradingTarget, folder: String? = nil) {
    if target == .solution {
      self = .solution
    } else if let folder {
      self = .learner(folder: folder)
    } else {
      self = .own
    }
  }

  /// The values of `--of`.
  package var folders: [String] {
    switch self {
    case .own, .solution: []
    case .learner(let folder): [folder]
    case .mixed(let folders, _): folders
    }
  }

  var includesSolution: Bool {
    switch self {
    case .own, .learner: false
    case .solution: true
    case .mixed(_, let includesSolution): includesSolution
    }
  }
}
