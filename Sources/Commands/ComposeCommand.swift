internal import Curriculum

extension Subcommand {
  static let compose = Subcommand(
    name: "compose", summary: "Writes a Dockerfile and a compose file for servers in containers.",
    usage: ["N [--output FOLDER] [--chapter N] [--solution]"],
    arguments: [.init("N", "how many servers there are, from 1 to 9")],
    options: [
      .init("--output", "FOLDER", "where to, and .workbook/compose if you do not say"),
      .chapter(of: Curriculum.withClusters),
      .solution,
    ],
    examples: [.init("compose 5", "node1 to node5, on one network")],
    exits: .plain,
    notes: [
      "It writes the files and runs nothing: the images are built by Docker, from the swift image "
        + "of the Docker Hub, and need a network.",
      "Inside its container a server listens to the network of the containers (--open). On your "
        + "machine its port is reached from 127.0.0.1 alone.",
      "Clients belong on your machine, and not in another container: a server that does not lead "
        + "sends them on to 127.0.0.1.",
    ]
  )
}
