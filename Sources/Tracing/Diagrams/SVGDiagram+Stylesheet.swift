extension SVGDiagram {
  /// Styles that work in light and dark mode, and don't rely on color alone.
  static let stylesheet = """

    svg { --background: #fff; --text: #1d2126; --muted: #5b636d; --line: #d5d9de; --error: #b3001b;
      --leader: #00704a; --candidate: #a85a00; --vote: #7a3eb1; --append: #0b5cad;
      --heartbeat: #8a939c; --term0: #e3e6e9; --term1: #cfe3f7; --term2: #f9e0bd;
      --term3: #d3edd2; }
    @media (prefers-color-scheme: dark) { svg { --background: #1c2024; --text: #e8eaed;
      --muted: #a3acb6; --line: #3a4047; --error: #ff6b7d; --leader: #4fd39a; --candidate: #ffb454;
      --vote: #c79bf2; --append: #76b7ff; --heartbeat: #7f8a95; --term0: #2c3136; --term1: #1d3d5c;
      --term2: #573c14; --term3: #214a27; } }
    text { font: 12px system-ui, sans-serif; fill: var(--text); stroke: var(--background);
      stroke-width: 3px; paint-order: stroke; }
    .centered { text-anchor: middle; } .muted { fill: var(--muted); }
    .server-name { font-size: 16px; font-weight: 700; }
    .fault { fill: var(--error); font-weight: 600; }
    line { stroke: var(--line); fill: none; } .background { fill: var(--background); }
    .tick { stroke-width: 0.5px; } .time-gap { stroke-dasharray: 2 5; stroke: var(--muted); }
    .partition, .cross { stroke: var(--error); fill: none; }
    .partition { stroke-dasharray: 2 3; } .cross { stroke-width: 2.5px; }
    .term0 { fill: var(--term0); } .term1 { fill: var(--term1); }
    .term2 { fill: var(--term2); } .term3 { fill: var(--term3); }
    .follower { stroke: var(--muted); stroke-width: 2px; }
    .candidate { stroke: var(--candidate); stroke-width: 6px; stroke-dasharray: 7 4; }
    .leader { stroke: var(--leader); stroke-width: 9px; }
    .paused, .down { stroke: var(--muted); stroke-dasharray: 2 5; }
    line.vote { stroke: var(--vote); stroke-width: 1.8px; }
    line.append { stroke: var(--append); stroke-width: 1.8px; }
    line.heartbeat { stroke: var(--heartbeat); } line.reply { stroke-dasharray: 5 3; }
    text.vote, .vote.arrowhead { fill: var(--vote); }
    text.append, .append.arrowhead { fill: var(--append); }
    .heartbeat.arrowhead { fill: var(--heartbeat); }

    """
}
