// swift-tools-version: 6.3
// An older Swift cannot read `Task.Swift::yield()` in Sources/Contracts/TaskHost.swift. With this
// version above, it says in one line that it is too old, before it compiles anything.
import PackageDescription

// Every chapter stands in folders of the same name:
//   Chapters/01-Tasks/                     the module Chapter01, the learner's;
//   Solutions/01-Tasks/                    the module Solution01, the reference;
//   Sources/Curriculum/01-Tasks/Graders/   the module Curriculum01, which judges both;
//   Sources/Curriculum/01-Tasks/Runner.swift   the program Runner01, which links these three;
//   Sources/Curriculum/01-Tasks/Outline/   a part of the module Curriculum: what the command line
//                                          knows of all chapters, without any grader.
let allChapters = [
  "01-Tasks", "02-Counter", "03-Elections", "04-Replication", "05-Disks", "06-Consistency",
  "07-Clients", "08-Reads", "09-Snapshots", "10-Membership",
]
// Chapter 4 asks for some of chapter 3 again.
let graded = ["04-Replication": "03-Elections"]
// The chapters about servers of Raft: their programs host them, and draw pages.
let hosted = [
  "03-Elections", "04-Replication", "05-Disks", "06-Consistency", "07-Clients", "08-Reads",
  "09-Snapshots", "10-Membership",
]

func module(_ prefix: String, _ chapter: String) -> String { prefix + chapter.prefix(2) }
func dependencies(on prefix: String, of chapters: [String]) -> [Target.Dependency] {
  chapters.map { .byName(name: module(prefix, $0)) }
}

// `swift build --product workbook` and `--product Runner01` build what they need and no more. So a
// module that the first evening does without is best kept out of what these two depend on.

// Floor by floor, from the ground up: an import only goes down.
let support: [Target] = [
  .target(name: "Raft"),
  // Every program has this one. On Linux, Swift brings a linker that needs half the time of the
  // system's. Where Swift Build has it drop unused code (--gc-sections), it would drop as well what
  // the runtime finds at no other place than a section's start: `as? any P` then crashes.
  .target(
    name: "Contracts", dependencies: ["Raft"],
    linkerSettings: [
      .unsafeFlags(
        ["-use-ld=lld", "-Xlinker", "-z", "-Xlinker", "nostart-stop-gc"],
        .when(platforms: [.linux]))
    ]),
  .target(name: "Platform"),
  .target(name: "Simulator", dependencies: ["Platform", "Contracts", "Raft"]),
  .target(name: "Lab", dependencies: ["Simulator", "Platform", "Contracts", "Raft"]),
  .target(name: "RaftLab", dependencies: ["Lab", "Simulator", "Platform", "Contracts", "Raft"]),
  .target(
    name: "Curriculum", dependencies: ["Lab", "Simulator", "Contracts", "Raft"],
    path: "Sources/Curriculum",
    exclude: allChapters.flatMap { ["\($0)/Graders", "\($0)/Runner.swift"] }),
  .target(
    name: "Running", dependencies: ["Curriculum", "Lab", "Platform", "Contracts"]),
  .target(
    name: "Live", dependencies: ["Running", "Lab", "Simulator", "Platform", "Contracts", "Raft"],
    resources: ["Shared", "Picture", "Live", "Judge"].map { .embedInCode("Pages/\($0)") }),
  .target(name: "Commands", dependencies: ["Curriculum", "Lab", "Platform", "Contracts"]),
  .executableTarget(name: "workbook", dependencies: ["Commands"]),
  .executableTarget(
    name: "tools",
    dependencies: [
      "Commands", "Live", "Curriculum", "RaftLab", "Lab", "Simulator", "Platform", "Contracts",
      "Raft",
    ]),
]

// What is graded: never the learner's to break.
let curriculum = allChapters.map { chapter in
  Target.target(
    name: module("Curriculum", chapter),
    dependencies: ["Curriculum", "Lab", "Simulator", "Platform", "Contracts", "Raft"]
      + (hosted.contains(chapter) ? ["RaftLab"] : [])
      + dependencies(on: "Curriculum", of: graded[chapter].map { [$0] } ?? []),
    path: "Sources/Curriculum/\(chapter)/Graders")
}

// CHAPTER=1 leaves the other chapters out of what `swift test` builds, and so all that only they
// need: the quickest way to the tests of one, and the way out when another does not compile.
let onlyChapter = Context.environment["CHAPTER"].flatMap(Int.init)
let chapters = allChapters.filter { onlyChapter == nil || Int($0.prefix(2)) == onlyChapter }

// A submission that a runner loads takes `Raft` and `Contracts` from the runner itself. These are
// the modules' names in mangled symbols.
let exports = ["4Raft", "9Contracts"].flatMap { ["-Xlinker", "--export-dynamic-symbol=*\($0)*"] }

let runners = chapters.map { chapter in
  Target.executableTarget(
    name: module("Runner", chapter),
    dependencies: ["Running", "Contracts"] + (hosted.contains(chapter) ? ["Live"] : [])
      + ["Chapter", "Curriculum", "Solution"].flatMap { dependencies(on: $0, of: [chapter]) },
    path: "Sources/Curriculum/\(chapter)", exclude: ["Graders", "Outline"],
    linkerSettings: [.unsafeFlags(exports, .when(platforms: [.linux]))])
}

let chapterTests = Target.testTarget(
  name: "ChapterTests",
  dependencies: ["Curriculum", "Lab"] + dependencies(on: "Runner", of: chapters),
  exclude: allChapters.filter { !chapters.contains($0) }
    .compactMap { Int($0.prefix(2)) }.map { "Chapter\($0).swift" }
    + (onlyChapter == nil ? [] : ["Summary.swift"]))

// The workbook's own tests. `swift test` builds every test target, even those it won't run, so
// these exist only with OWN_TESTS=1, and then they replace ChapterTests. To build a single target,
// name it: OWN_TESTS=NodeTests.
let ownTests: [Target] = [
  .target(name: "TestSupport", path: "Tests/TestSupport"),
  // Servers that are right or wrong in their own way, for the tests of two modules.
  .target(
    name: "Habits", dependencies: ["RaftLab", "Lab", "Simulator", "Contracts", "Raft"],
    path: "Tests/Habits"),
  .testTarget(
    name: "SolutionTests",
    dependencies: ["Curriculum", "Lab"] + dependencies(on: "Runner", of: allChapters)),
  .testTarget(name: "RaftTests", dependencies: ["Raft"]),
  .testTarget(
    name: "ContractTests", dependencies: ["RaftLab", "Lab", "Simulator", "Contracts", "Raft"]),
  .testTarget(name: "TraceTests", dependencies: ["Lab", "Simulator", "Raft"]),
  .testTarget(
    name: "SimulatorTests",
    dependencies: ["Habits", "RaftLab", "Lab", "Simulator", "Contracts", "Raft"]),
  .testTarget(
    name: "GradingTests",
    dependencies: [
      "Habits", "Curriculum", "RaftLab", "Lab", "Simulator", "Contracts", "Raft", "Platform",
    ] + ["Curriculum", "Solution"].flatMap { dependencies(on: $0, of: allChapters) }),
  .testTarget(
    name: "NodeTests",
    dependencies: ["Live", "RaftLab", "Lab", "Simulator", "Platform", "Contracts", "Raft"]
      + dependencies(on: "Runner", of: hosted)),
  .testTarget(
    name: "DashboardTests",
    dependencies: [
      "tools", "Commands", "Live", "Curriculum", "RaftLab", "Lab", "Simulator", "Platform", "Raft",
    ] + dependencies(on: "Runner", of: hosted)
      + dependencies(on: "Curriculum", of: ["06-Consistency"])),
  .testTarget(
    name: "WorkbookTests",
    dependencies: [
      "tools", "Commands", "Live", "Curriculum", "Lab", "Simulator", "RaftLab", "Platform",
      "Contracts", "Raft",
    ] + dependencies(on: "Runner", of: allChapters)),
  .testTarget(name: "HouseTests", dependencies: ["Curriculum", "Lab"]),
]
for target in ownTests where target.type == .test { target.dependencies.append("TestSupport") }
let wanted = onlyChapter == nil ? Context.environment["OWN_TESTS"] : nil
let isOneWanted = ownTests.contains { $0.name == wanted }
let wantedTests = ownTests.filter {
  wanted != nil && (!isOneWanted || $0.name == wanted || $0.type != .test)
}

// An index of the standard library takes the first build ten seconds, and editors make their own.
let index = SwiftSetting.unsafeFlags(["-index-ignore-system-modules"])

let house =
  support + curriculum + runners + (wanted == nil ? [chapterTests] : wantedTests)
for target in house {
  target.swiftSettings = [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"), index,
  ]
}

// What every check and every message runs through is optimized even in a debug build: a grader has
// to be fast, and so has a server.
let optimized = ["Raft", "Contracts", "Simulator", "RaftLab", "Live"]
for target in support + curriculum where optimized.contains(target.name) {
  target.swiftSettings?.append(.unsafeFlags(["-O"]))
}

// In a server that is built for release, the checks that a variable is not used
// while it changes took an eighth of a leader's instructions. Tests run with these checks.
for target in support where ["Platform", "Live"].contains(target.name) {
  target.swiftSettings?.append(
    .unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release)))
}

let learners = chapters.flatMap { chapter -> [Target] in
  [
    .target(
      name: module("Chapter", chapter), dependencies: ["Contracts", "Raft"],
      path: "Chapters/\(chapter)", exclude: ["README.md", "Hints.md"], swiftSettings: [index]),
    .target(
      name: module("Solution", chapter), dependencies: ["Contracts", "Raft"],
      path: "Solutions/\(chapter)", swiftSettings: [index]),
  ]
}

/// Of all targets, those that `names` need, and these themselves.
func needed(by names: [String], among targets: [Target]) -> [Target] {
  var found: Set<String> = []
  var open = names
  while let name = open.popLast() {
    guard found.insert(name).inserted else { continue }
    for case .byNameItem(let other, _) in targets.first(where: { $0.name == name })?.dependencies
      ?? []
    {
      open.append(other)
    }
  }
  return targets.filter { found.contains($0.name) }
}

let all = house + learners

let package = Package(
  name: "raft-workbook",
  platforms: [.macOS(.v15)],
  targets: onlyChapter == nil ? all : needed(by: ["ChapterTests", "workbook"], among: all),
  swiftLanguageModes: [.v6]
)
