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

    /// The steps of an activity such as "2.4" or "3.1 to 3.3".
    var steps: [String] {
      guard let span = activity.wholeMatch(of: /(\d+)\.(\d+)(?: to \d+\.(\d+))?/),
        let first = Int(span.2), let last = Int(span.3 ?? span.2)
      else { return [] }
      return (first...last).map { "\(span.1).\($0)" }
    }
  }

  private let text: String
  private let rows: [Row]
  private let days: [[Row]]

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
  }

  @Test func `the rows take exactly the required steps, in order`() {
    #expect(rows.flatMap(\.steps) == Curriculum.chapters.flatMap(\.requiredSteps).map(\.number))
  }

  @Test func `each row has time for its steps, and for a chapter's opening`() {
    var minutes: [String: Int] = [:]
    for match in text.matches(of: /(?m)^\| (\d+) \| ([\d, ]+) \|$/) {
      for (index, estimate) in match.2.split(separator: ", ").enumerated() {
        minutes["\(match.1).\(index + 1)"] = Int(estimate).map { $0 + (index == 0 ? 5 : 0) }
      }
    }
    #expect(Set(minutes.keys) == Set(Curriculum.chapters.flatMap(\.steps).map(\.number)))
    for row in rows {
      #expect(row.steps.compactMap { minutes[$0] }.reduce(0, +) <= row.time.count, "\(row)")
    }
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
      for stretch in day.split(whereSeparator: {
        ["Break", "Lunch", "Slack"].contains($0.activity)
      }) {
        #expect(stretch.map(\.time.count).reduce(0, +) <= 100, "\(stretch)")
      }
      #expect(day[0].day == "Friday" || day.contains { $0.activity == "Slack" })
    }
  }

  @Test func `Saturday reaches step three of chapter 3, and Sunday has time to debug`() {
    #expect(days[0].flatMap(\.steps).last == "3.3")
    #expect(days[1].filter { $0.activity == "Slack" }.map(\.time.count).reduce(0, +) >= 45)
  }

  @Test func `the first weekend is two days from 9 to 18, and ends on the finale`() {
    #expect(days.prefix(2).map { $0[0].day } == ["Saturday", "Sunday"])
    for day in days.prefix(2) {
      #expect(day.first?.time.lowerBound == 9 * 60 && day.last?.time.upperBound == 18 * 60)
    }
    #expect(days[1].last?.activity.contains("finale") == true)
  }
}
