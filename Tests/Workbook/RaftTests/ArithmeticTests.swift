import Raft
import Testing

/// The paper's arithmetic on terms and log indexes. `OperatorTests` has the code that needs a
/// module of its own.
@Suite(.concurrent) struct ArithmeticTests {
  private let index: LogIndex = 5
  private let count: Int = 3

  @Test func `an offset from an index is an index`() {
    let results = [index + 1, index + count, count + index, index - 1, index - count]
    #expect(results.map(\.number) == [6, 8, 8, 4, 2])
  }

  @Test func `an offset from a term is a term`() {
    let term: Term = 7
    #expect([term + 1, term - count].map(\.number) == [8, 4])
  }

  @Test func `the difference of two indexes or two terms is an integer`() {
    let differences = [index - LogIndex(2), LogIndex(2) - index, Term(7) - Term(7)]
    #expect(differences == [Int(3), -3, 0])
  }

  @Test func `compound assignment changes a value in place`() {
    var (term, last) = (Term(1), index)
    term += 1
    last -= count
    #expect(term.number == 2 && last.number == 2)
  }

  @Test func `a literal after a minus sign is an offset, not an index`() {
    let previous = index - 1
    #expect(type(of: previous) == LogIndex.self)
    #expect(index - 1 > 0)
    #expect(index - 5 == 0)
    #expect(max(1, index - 1).number == 4)
    #expect(max(1, index - 5).number == 1)
  }

  @Test func `offsets and differences combine in one expression`() {
    let last: LogIndex = 11
    let middle = index + (last - index) / 2
    let end = index + count + 1 - 2
    let gap = last - index - 1
    #expect(middle.number == 8 && end.number == 7 && gap == Int(5))
  }

  @Test func `an index in a dictionary can be changed in place`() {
    var nextIndex: [ServerID: LogIndex] = [1: 5]
    nextIndex[1]? -= 1
    nextIndex[2]? -= 1
    nextIndex[3, default: 1] += count
    nextIndex[4] = (nextIndex[4] ?? 2) - 1
    #expect(nextIndex == [1: 4, 3: 4, 4: 1])
  }

  @Test func `a loop can iterate over indexes in either direction`() {
    #expect(Array(index...index + 2) == [5, 6, 7])
    #expect(Array(index..<index).isEmpty)
    #expect(Array(stride(from: index, to: 2, by: -1)) == [5, 4, 3])
  }

  @Test func `comparing extreme indexes doesn't overflow`() {
    #expect(LogIndex(.min) != LogIndex(.max) && LogIndex(.min) < LogIndex(.max))
  }

  @Test func `arithmetic on plain integers still gives an integer`() {
    let (sum, difference) = (count + 1, 1 - count)
    #expect(type(of: sum) == Int.self && type(of: difference) == Int.self)
  }
}
