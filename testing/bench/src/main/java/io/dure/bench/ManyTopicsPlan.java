package io.dure.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Measures {@code dure plan} for a file with many topics, including the start of the command. */
record ManyTopicsPlan(Cluster cluster, int topics) {
  void create() throws IOException, InterruptedException {
    DureCommand.run(cluster, "apply", file("30d"), "--timeout", "120s");
  }

  Figures measure() throws IOException, InterruptedException {
    return new Figures()
        .put("unchanged ms", planMs(file("30d")))
        .put("shorter retention of all ms", planMs(file("1d")));
  }

  void delete() throws IOException, InterruptedException {
    Path file =
        Files.writeString(
            cluster.directory().resolve("none.yaml"), "{prefixes: [plan.], topics: {}}");
    DureCommand.run(cluster, "apply", file.toString(), "--prune", "--timeout", "120s");
  }

  private double planMs(String file) throws IOException, InterruptedException {
    long startedNs = System.nanoTime();
    DureCommand.run(cluster, "plan", file);
    return (System.nanoTime() - startedNs) / 1e6;
  }

  private String file(String retention) throws IOException {
    List<String> lines =
        IntStream.range(0, topics)
            .mapToObj(it -> "  plan.%d: {partitions: 1, retention.ms: %s}".formatted(it, retention))
            .toList();
    String text = "prefixes: [plan.]\ntopics:\n" + String.join("\n", lines);
    return Files.writeString(cluster.directory().resolve("plan.yaml"), text).toString();
  }
}
