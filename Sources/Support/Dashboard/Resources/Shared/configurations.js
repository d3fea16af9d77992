// Parses and describes cluster configurations.

// Returns the configuration in a command such as "servers 1 2 3", or null for any other command.
// A joint configuration, such as "servers 1 2 then 3 4", also has the `next` servers.
function parseConfiguration(command = "") {
  const match = /^servers((?: \d+)+)(?: then((?: \d+)+))?$/.exec(command);
  if (!match) return null;
  const [servers, next] = [match[1], match[2]].map((list) => list?.trim().split(" ").map(Number));
  return { servers, next };
}

const votersOf = ({ servers, next = [] }) => [...servers, ...next];
const formatServers = (servers) => `{${servers.map((number) => "S" + number).join(" ")}}`;

const formatConfiguration = ({ servers, next }) =>
  (next ? `joint ${formatServers(servers)} + ${formatServers(next)}` : formatServers(servers));
