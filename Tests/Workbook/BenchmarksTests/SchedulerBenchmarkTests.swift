import Simulator
import Testing

@testable import Benchmarks

/// Tests that `bench` performs the work that it reports.
@Suite(.concurrent) struct SchedulerBenchmarkTests {
  @Test func `each actor call takes at least one job`() throws {
    #expect(try SchedulerBenchmark.countJobs(calls: 1000) > 1000)
  }

  @Test func `every schedule of three atomic increments is run`() throws {
    let coverage = try SchedulerBenchmark.exploreSchedules(tasks: 3)
    #expect(coverage.isComplete)
    #expect(coverage.schedules > 6)
  }
}
