package import Simulator
package import Tracing

extension Simulation {
  package var events: [Trace.Event] { attachments.compactMap { $0 as? Trace.Event } }

  package func recordEvent(_ event: Trace.Event) { attach(event.at(nanoseconds)) }
}
