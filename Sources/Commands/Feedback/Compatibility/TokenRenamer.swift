internal import SwiftSource

/// Applies renames to one file, leaving its locals and other types' members alone.
struct TokenRenamer {
  private let file: SourceFile
  private let code: LocalScopes
  private let renames: [String: [Rename]]
  /// The declarations in all of the chapter's files.
  private let declarations: [Declaration]
  /// The new text of each token that changes, by index.
  private var edits: [Int: String] = [:]
  /// The labels to insert before arguments that had none.
  private var insertedLabels: [Int: String] = [:]
  /// The opening parentheses of the calls whose arguments change places.
  private var swaps: [Int] = []
  /// The new names of parameters, by the index of their declarations.
  private var parameterNames: [Int: String] = [:]

  init(_ file: SourceFile, renames: [Rename], declarations: [Declaration]) {
    self.file = file
    self.renames = Dictionary(grouping: renames, by: \.old.base)
    self.declarations = declarations
    code = LocalScopes(file)
    for declaration in file.declarations { renameSignature(of: declaration) }
    for index in file.tokens.indices where code.isWord(index) && edits[index] == nil {
      renameUse(at: index)
    }
  }

  // MARK: - Declarations

  private mutating func renameSignature(of declaration: Declaration) {
    guard let function = declaration.function else { return }
    let rename = renames[function.name]?.first {
      $0.old.title == declaration.title && $0.owner == declaration.ownerName
    }
    edits[function.start + (function.name == "init" ? 0 : 1)] = rename?.new.base ?? function.name
    if Rename.madePublic.contains(declaration.title), !declaration.has("public") {
      edits[declaration.modifiers.startIndex] = "public " + declaration.firstToken.text
    }
    for (position, parameter) in code.parameters(of: function).enumerated() {
      let label = rename?.new.labels?.dropFirst(position).first ?? code[parameter.label]
      let hasOneName = parameter.label == parameter.name
      let old = code[parameter.name]
      var name = hasOneName ? label : Rename.parameters[function.name]?[old] ?? old
      let isTaken = function.tokens.indices.contains {
        code[$0] == name && !isMember($0) && !isLabel($0)
          && (renames[name] == nil || code.local(name, at: $0) != nil)
      }
      if isTaken || name == "_" { name = old }
      parameterNames[parameter.name] = name
      edits[parameter.label] = label == name ? "" : label
      edits[parameter.name] = hasOneName && label != name ? "\(label) \(name)" : name
    }
  }

  // MARK: - Uses

  private mutating func renameUse(at index: Int) {
    let word = code[index]
    if word == "init" || word.first?.isUppercase == true { relabelInitializer(at: index) }
    if isLabel(index) {
      edits[index] = memberwiseRename(at: index)?.new.base
      return
    }
    if !isMember(index), let local = code.local(word, at: index) {
      edits[index] = parameterNames[local.index]
      return
    }
    guard word != "init", let named = renames[word] else { return }
    let candidates = named.filter { fits($0, at: index) }
    let owners = enclosingTypes(at: index)
    let match =
      isMember(index)
      ? memberRename(among: candidates, at: index)
      : candidates.first { $0.owner.map(($0.isType ? owners : owners.suffix(1)).contains) ?? true }
    guard let rename = match else { return }
    let becomesMethod = rename.old.labels == nil && rename.new.labels != nil
    if becomesMethod, code[index - 1] == "var" { return }
    let isShadowed =
      code.local(rename.new.base, at: index) != nil
      || parameterNames.contains {
        $0.value == rename.new.base && code.local(code[$0.key], at: index)?.index == $0.key
      }
    let prefix = isShadowed && !isMember(index) ? "self." : ""
    edits[index] = prefix + (becomesMethod ? rename.new.title : rename.new.base)
    if rename.old.labels != nil, isCall(index) { relabel(index + 1, as: rename) }
  }

  /// Returns whether a name is used the way that the renamed type, property, or function would be.
  private func fits(_ rename: Rename, at index: Int) -> Bool {
    guard let expected = rename.old.labels else { return rename.isType || !isCall(index) }
    guard isCall(index) else {
      let isProperty = declarations.contains { !$0.isFunction && $0.name == code[index] }
      return !isProperty && !["?", ".", "["].contains(code[index + 1])
        && !["case", "let", "var"].contains(code[index - 1])
        && (!isMember(index) || code[index - 2] == "self")
    }
    let labels = labels(in: index + 1)
    return labels == expected
      || code[code.closer(of: index + 1) + 1] == "{" && labels + ["_"] == expected
  }

  /// Chooses the rename for `receiver.name`, judging by what the receiver seems to be.
  private func memberRename(among candidates: [Rename], at index: Int) -> Rename? {
    let receiver = ["?", "!"].contains(code[index - 2]) ? index - 3 : index - 2
    guard receiver >= 0 else { return nil }
    let name = code[receiver]
    if ["Contracts", "Raft"].contains(name) { return candidates.first { $0.owner == nil } }
    if name.lowercased() == "self" {
      return candidates.first { $0.owner == enclosingTypes(at: index).last }
    }
    // Without a receiver, it's an enum case such as `.registered`.
    let isAttached = file.tokens[index - 2].bytes.upperBound == file.tokens[index - 1].bytes.first
    let isChained = file.tokens[index - 2].line < file.tokens[index].line && name == ")"
    guard isAttached || isChained, !["(", "[", "{", ",", ":", "="].contains(name) else {
      return nil
    }
    let type = name.first?.isUppercase == true ? name : declaredType(of: receiver)
    if let exact = candidates.first(where: { type != nil && $0.owner == type }) { return exact }
    let members = candidates.filter { $0.owner != nil && !$0.isType }
    let namesakes = declarations.filter { other in
      other.name == code[index] && other.keyword != "case" && other.owner != "State"
        && other.isFunction == isCall(index) && !members.contains { $0.owner == other.ownerName }
    }
    if namesakes.contains(where: { $0.ownerName == type }) || type == "LogIndex" { return nil }
    let likely = members.first {
      name.count > 2 && $0.owner?.lowercased().hasSuffix(name.lowercased()) == true
    }
    guard likely == nil, namesakes.isEmpty, !isOwnField(code[index]) else { return likely }
    return members.first { $0.owner != "State" || name == "server" || name == "0" && isCall(index) }
  }

  /// Returns the type in a variable's annotation or initializer call, if it has one.
  private func declaredType(of index: Int) -> String? {
    let local = isMember(index) ? nil : code.local(code[index], at: index)?.index
    let property = file.declarations.first { !$0.isFunction && $0.name == code[index] }
    guard let name = local ?? property.map({ $0.tokens.startIndex + 1 }),
      [":", "="].contains(code[name + 1])
    else { return nil }
    let type = code[name + (["any", "inout", "isolated"].contains(code[name + 2]) ? 3 : 2)]
    return type.first?.isUppercase == true ? type : nil
  }

  private func enclosingTypes(at index: Int) -> [String] {
    let member = file.declarations.last { $0.tokens.indices.contains(index) }
    return member?.owner?.split(separator: ".").map(String.init) ?? []
  }

  private func isMember(_ index: Int) -> Bool { code[index - 1] == "." && code[index - 2] != "." }

  private func isCall(_ index: Int) -> Bool {
    index >= 0 && code[index + 1] == "("
      && file.tokens[index].bytes.upperBound == file.tokens[index + 1].bytes.lowerBound
  }

  // MARK: - Labels

  private func isLabel(_ index: Int) -> Bool {
    code[index + 1] == ":" && code[code.parents[index]] == "("
      && code.arguments(in: code.parents[index]).contains(index)
  }

  private func isTupleLabel(_ index: Int) -> Bool {
    let callee = code.parents[index] - 1
    return isLabel(index) && !(code.isWord(callee) && isCall(callee))
  }

  /// Returns whether a name is a field in one of the learner's tuples or local types.
  private func isOwnField(_ name: String) -> Bool {
    file.tokens.indices.contains { index in
      guard code[index] == name else { return false }
      if isTupleLabel(index) { return memberwiseRename(at: index) == nil }
      let header = file.tokens[..<max(0, code.parents[index])].reversed().prefix {
        !["{", "}"].contains($0.text)
      }
      return code.local(name, at: index)?.index == index
        && header.contains { ["struct", "class"].contains($0.text) }
    }
  }

  private func labels(in open: Int) -> [String] {
    code.arguments(in: open).map { code[$0 + 1] == ":" ? code[$0] : "_" }
  }

  private func memberwiseRename(at index: Int) -> Rename? {
    let owner = isTupleLabel(index) ? "()" : code[code.parents[index] - 1]
    return renames[code[index]]?.first {
      $0.old.labels == nil && ($0.owner == owner || owner == "init" && $0.owner != "State")
    }
  }

  private mutating func relabelInitializer(at index: Int) {
    let open = code[index + 1] == "<" && code[index + 3] == ">" ? index + 4 : index + 1
    guard code[open] == "(" else { return }
    let labels = labels(in: open)
    let rename = renames["init"]?.first {
      // Arguments with default values can be left out.
      labels.allSatisfy(($0.old.labels ?? []).contains) && $0.owner == code[index]
        || $0.old.labels == labels && ["init", "Self", "Store"].contains(code[index])
    }
    if let rename { relabel(open, as: rename) }
  }

  private mutating func relabel(_ open: Int, as rename: Rename) {
    var pairs = Array(zip(rename.old.labels ?? [], rename.new.labels ?? []))[...]
    let isReference = code[code.closer(of: open) - 1] == ":"
    for (start, label) in zip(code.arguments(in: open), labels(in: open)) {
      pairs = pairs.drop { $0.0 != label }
      guard let new = pairs.popFirst()?.1 else { return }
      if code[start + 1] != ":" {
        if new != "_" { insertedLabels[start] = new + ": " }
      } else if new == "_", !isReference {
        edits[start] = ""
        edits[start + 1] = ""
      } else {
        edits[start] = new
      }
    }
    if rename.old.title == Rename.swapsArguments, !isReference { swaps.append(open) }
  }

  // MARK: - Output

  /// Returns the text that the file was parsed from, with the new names.
  func applied(to text: String) -> String {
    let bytes = Array(text.utf8)
    var changes: [Int: (end: Int, text: String)] = [:]
    func render(_ range: Range<Int>) -> String {
      var output: [UInt8] = []
      var position = range.lowerBound
      for (start, change) in changes.sorted(by: { $0.key < $1.key })
      where start >= position && start < range.upperBound {
        output += bytes[position..<start] + change.text.utf8
        position = min(change.end, range.upperBound)
      }
      return String(decoding: output + bytes[position..<range.upperBound], as: UTF8.self)
    }
    for (index, new) in edits where new != code[index] {
      let range = file.tokens[index].bytes
      let dropsSpace = new.isEmpty && bytes[range.upperBound...].first == UInt8(ascii: " ")
      changes[range.lowerBound] = (range.upperBound + (dropsSpace ? 1 : 0), new)
    }
    for (index, label) in insertedLabels {
      let start = file.tokens[index].bytes.lowerBound
      changes[start] = (changes[start]?.end ?? start, label + (changes[start]?.text ?? ""))
    }
    for (range, comment) in zip(file.commentRanges, file.comments) where comment.contains("`") {
      let index = file.tokens.firstIndex { $0.bytes.lowerBound > range.lowerBound } ?? 0
      changes[range.lowerBound] = (range.upperBound, renamed(comment, before: index))
    }
    for open in swaps {
      let label = code.arguments(in: open)[1]
      let first = byteRange(of: open + 1..<label - 1)
      let second = byteRange(of: label + 2..<code.closer(of: open))
      let texts = [render(first), render(second)]
      changes[first.lowerBound] = (first.upperBound, texts[1])
      changes[second.lowerBound] = (second.upperBound, texts[0])
    }
    return render(bytes.indices)
  }

  private func byteRange(of tokens: Range<Int>) -> Range<Int> {
    file.tokens[tokens].byteRange ?? 0..<0
  }

  /// Returns a comment with new names between its backticks.
  private func renamed(_ comment: String, before index: Int) -> String {
    let parts = comment.split(omittingEmptySubsequences: false) { $0 == "`" }.map(String.init)
    return parts.enumerated().map { position, part in
      guard !position.isMultiple(of: 2) else { return part }
      if let local = code.local(part, at: index) { return parameterNames[local.index] ?? part }
      let candidates = renames[Rename.Name(part).base]?.filter {
        $0.owner.map((enclosingTypes(at: index) + ["State"]).contains) ?? true
      }
      if let exact = candidates?.first(where: { $0.old.title == part }) { return exact.new.title }
      // A function's base name alone may be an ordinary word, such as `entries`.
      return candidates?.first { $0.old.base == part && part.contains(where: \.isUppercase) }?.new
        .base ?? part
    }.joined(separator: "`")
  }
}
