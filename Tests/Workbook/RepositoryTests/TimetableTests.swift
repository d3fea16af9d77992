import Curriculum
import Foundation
import Grading
import Testing

/// Checks the mentor's timetables against the steps, their estimates and the slides.
@Suite(.concurrent) struct TimetableTests {
  private struct Row {
    let day: Substring
    /// The minutes since midnight.
    let time: Range<Int>
    let activity: Substring

    /// The steps of an activity such as "1.6" or "3.1 to 3.3".
    var steps: [String] { TimetableTests.steps(in: activity) }

    /// The step that everyone must have passed after this row, if it has them catch up.
    var catchUpTarget: String? {
      activity.firstMatch(of: /\[Catch up\]\S+ through (\d+\.\d+), and push/).map { String($0.1) }
    }

    var isRest: Bool { ["Break", "Lunch", "Slack"].contains(where: activity.hasPrefix) }
  }

  /// The minutes for projecting a chapter's opening, which don't depend on a learner's pace.
  private static let openingMinutes = 5

  private let text: String
  private let rows: [Row]
  private let days: [[Row]]
  private let stepsAtHome: [String]
  /// Each step's estimate in minutes, by its number.
  private let estimates: [String: Int]

  init() throws {
    text = try Page("Solutions/Timetables.md").text
    rows = text.matches(of: /(?m)^\| (\w+day) \| (\d+):(\d+) \| (\d+):(\d+) \| (.*) \|$/).map {
      row in
      let numbers = [row.2, row.3, row.4, row.5].compactMap { Int($0) }
      let (start, end) = (numbers[0] * 60 + numbers[1], numbers[2] * 60 + numbers[3])
      return Row(day: row.1, time: start..<end, activity: row.6)
    }
    days = rows.reduce(into: []) { days, row in
      if days.last?.last?.day != row.day { days.append([]) }
      days[days.count - 1].append(row)
    }
    let homework = try #require(text.firstMatch(of: /\| At home \| \| \| (.*) \|/))
    stepsAtHome = Self.steps(in: homework.1)
    var estimates: [String: Int] = [:]
    for match in text.matches(of: /(?m)^\| (\d+) \| ([\d, ]+) \|$/) {
      for (index, estimate) in match.2.split(separator: ", ").enumerated() {
        estimates["\(match.1).\(index + 1)"] = Int(estimate)
      }
    }
    self.estimates = estimates
  }

  private static func steps(in activity: Substring) -> [String] {
    guard let span = activity.wholeMatch(of: /(\d+)\.(\d+)(?: to \d+\.(\d+))?/),
      let first = Int(span.2), let last = Int(span.3 ?? span.2)
    else { return [] }
    return (first...last).map { "\(span.1).\($0)" }
  }

  private var firstWeekend: [Row] { days[0] + days[1] }

  /// Returns the minutes for these steps and their chapters' openings.
  ///
  /// - Parameter percent: The time that the learner needs, as a percentage of the estimates.
  private func minutes(for steps: [String], percent: Int = 100) -> Int {
    let work: Int = steps.compactMap { estimates[$0] }.reduce(0, +)
    let openingCount: Int = steps.count { $0.hasSuffix(".1") }
    return work * percent / 100 + openingCount * Self.openingMinutes
  }

  /// Returns the minutes that these rows give to steps.
  private func exerciseMinutes(in rows: some Sequence<Row>) -> Int {
    rows.filter { !$0.steps.isEmpty }.map(\.time.count).reduce(0, +)
  }

  @Test func `the rows take exactly the required steps, in order`() {
    let required: [String] = Curriculum.chapters.flatMap(\.requiredSteps).map(\.number)
    #expect(stepsAtHome + rows.flatMap(\.steps) == required)
  }

  @Test func `each row has time for its steps, and for a chapter's opening`() {
    #expect(Set(estimates.keys) == Set(Curriculum.chapters.flatMap(\.steps).map(\.number)))
    for row in rows {
      #expect(minutes(for: row.steps) <= row.time.count, "\(row)")
    }
  }

  @Test func `a learner who needs 40 percent longer never has to catch up`() throws {
    let steps: [String] = firstWeekend.flatMap(\.steps)
    for (index, row) in firstWeekend.enumerated() {
      guard let target = row.catchUpTarget else { continue }
      let position: Int = try #require(steps.firstIndex(of: target))
      let needed: Int = minutes(for: Array(steps[...position]), percent: 140)
      #expect(needed <= exerciseMinutes(in: firstWeekend[..<index]), "\(row)")
    }
  }

  @Test(arguments: [0, 1])
  func `each day of the first weekend fits a learner who needs 40 percent longer`(index: Int) {
    let day: [Row] = days[index]
    #expect(minutes(for: day.flatMap(\.steps), percent: 140) <= exerciseMinutes(in: day))
    #expect(day.count { $0.catchUpTarget != nil } >= 3)
  }

  @Test func `the text gives the first weekend's totals`() {
    let estimate: Int = minutes(for: firstWeekend.flatMap(\.steps))
    let sentence = "Its \(estimate) minutes of exercises get \(exerciseMinutes(in: firstWeekend)),"
    #expect(text.replacing("\n", with: " ").contains(sentence))
  }

  @Test func `the introduction gives each chapter the minutes of its required steps`() throws {
    let introduction: String = try Page("Chapters/00-Introduction/README.md").text
    let stated: [String] = try introduction.captures(of: #"(?m)^\| \[\d+\. .* \| (\d+) \|$"#)
    let totals: [Int] = Curriculum.chapters.map { chapter in
      chapter.requiredSteps.compactMap { estimates[$0.number] }.reduce(0, +)
    }
    #expect(stated == totals.map(String.init))
  }

  @Test(arguments: [("1 and 2", "4.1"), ("3", "4.6")])
  func `the group plays each puzzle just before its rule`(puzzles: String, step: String) throws {
    let index: Int = try #require(rows.firstIndex { $0.steps.first == step })
    #expect(rows[index - 1].activity.hasSuffix("(#playing-the-puzzles) \(puzzles), together"))
  }

  @Test func `each deck has time for its notes, questions and demonstrations`() throws {
    var deckCount = 0
    for row in rows {
      guard let path = row.activity.firstMatch(of: /Slides\/[\w-]+\.md/)?.0 else { continue }
      let deck: Deck = Deck(try Page("Solutions/\(path)"))
      #expect(deck.minutes.rounded() <= Double(row.time.count), "\(path)")
      deckCount += 1
    }
    #expect(try deckCount == Deck.all().count)
  }

  @Test func `the guided tour has fifteen minutes before chapter 3`() throws {
    let slides: [Slide] = try Deck.all().flatMap(\.slides)
    let tour: Slide = try #require(slides.first { $0.prose.contains("/tour.html") })
    #expect(tour.activityMinutes >= 15)
    let earlierRows: ArraySlice<Row> = rows.prefix { !$0.steps.contains("3.1") }
    #expect(earlierRows.contains { $0.activity.contains("/tour.html") })
  }

  @Test func `on the first Saturday, nobody goes more than 75 minutes without coding`() {
    for stretch in days[0].split(whereSeparator: { !$0.steps.isEmpty }) {
      #expect(stretch.map(\.time.count).reduce(0, +) <= 75, "\(stretch)")
    }
  }

  @Test func `each chapter has a debrief after its last step`() throws {
    for chapter in Curriculum.chapters {
      let last = try #require(chapter.requiredSteps.last?.number)
      let later = rows.drop { !$0.steps.contains(last) }.dropFirst().prefix(while: \.steps.isEmpty)
      #expect(later.contains { $0.activity.hasSuffix("debriefs) on chapter \(chapter.number)") })
    }
  }

  @Test func `a day has no gaps, and at most 100 minutes between rests`() {
    for day in days {
      #expect(day.dropFirst().map(\.time.lowerBound) == day.dropLast().map(\.time.upperBound))
      for stretch in day.split(whereSeparator: \.isRest) {
        #expect(stretch.map(\.time.count).reduce(0, +) <= 100, "\(stretch)")
      }
    }
  }

  @Test func `each full day of the sequel has slack`() {
    for day in days.dropFirst(2) where day[0].day != "Friday" {
      #expect(day.contains { $0.activity == "Slack" }, "\(day[0])")
    }
  }

  @Test func `chapter 3 starts by 15:00 on Saturday, and ends that day`() throws {
    let start: Row = try #require(days[0].first { $0.steps.contains("3.1") })
    #expect(start.time.lowerBound <= 15 * 60)
    #expect(days[0].flatMap(\.steps).last == "3.8")
  }

  @Test func `the first weekend is two days from 9 to 18, and ends on the finale`() {
    #expect(days.prefix(2).map { $0[0].day } == ["Saturday", "Sunday"])
    for day in days.prefix(2) {
      #expect(day.first?.time.lowerBound == 9 * 60 && day.last?.time.upperBound == 18 * 60)
    }
    #expect(days[1].last?.activity.contains("finale") == true)
  }
}
