package io.dure.cli.local;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.text.ShellWord;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The directory of {@code dure up}, which has a data directory and a log file for each broker. */
record LocalData(Path root) {
  static final int MAX_NODES = 9;
  private static final String IDENTITY = "meta.properties";

  Path directory(int node) {
    return root.resolve("node-" + node);
  }

  Path log(int node) {
    return root.resolve("node-" + node + ".log");
  }

  /**
   * Checks that brokers 1 to {@code nodes} can serve the data in this directory.
   *
   * @return a warning if the directory contains data that these brokers will not serve
   */
  Optional<String> check(int nodes) {
    List<Integer> stored =
        IntStream.rangeClosed(1, MAX_NODES)
            .filter(node -> isBroker(directory(node)))
            .boxed()
            .toList();
    if (stored.isEmpty()) {
      return checkUnused();
    }
    List<Integer> voters =
        stored.stream()
            .map(this::voters)
            .filter(ids -> !ids.isEmpty())
            .findFirst()
            .orElse(List.of());
    if (voters.isEmpty()) {
      return Optional.empty(); // the first startup was interrupted before the cluster formed
    }
    List<Integer> members =
        Stream.concat(stored.stream(), voters.stream()).distinct().sorted().toList();
    if (voters.stream().filter(node -> node <= nodes).count() <= voters.size() / 2) {
      throw mismatch(members, "--nodes " + nodes + " would not start a majority of them", "");
    }
    if (!IntStream.rangeClosed(1, nodes).allMatch(members::contains)) {
      throw mismatch(
          members,
          "--nodes " + nodes + " cannot add brokers to it",
          " To add a broker to the running cluster, use " + DURE + " start --join.");
    }
    List<Integer> omitted = members.stream().filter(node -> node > nodes).toList();
    return omitted.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s contains a cluster of %s; %s will be offline unless you use --nodes %d"
                .formatted(
                    root,
                    Plural.count(members.size(), "broker"),
                    Plural.list("broker", omitted),
                    members.getLast()));
  }

  private Optional<String> checkUnused() {
    if (Files.exists(root) && !Files.isDirectory(root)) {
      throw new CommandException(root + " is not a directory; choose a directory with --data");
    }
    if (isBroker(root)) {
      throw new CommandException(
          ("%s is the data directory of a single broker%nStart that broker with %s start --data"
                  + " %s, or choose another directory with --data.")
              .formatted(root, DURE, ShellWord.quote(root.toString())));
    }
    return Optional.ofNullable(root.getParent())
        .filter(LocalData::isBroker)
        .map(parent ->
            "%s contains the data of %s start; creating a separate, empty cluster in %s"
                .formatted(parent, DURE, root));
  }

  private CommandException mismatch(List<Integer> members, String problem, String moreAdvice) {
    return new CommandException(
        ("%s contains a cluster of %s, and %s%nStart that cluster with --nodes %d. For a new"
                + " cluster, choose another directory with --data, or delete %s.%s")
            .formatted(
                root,
                Plural.count(members.size(), "broker"),
                problem,
                members.getLast(),
                root,
                moreAdvice));
  }

  private static boolean isBroker(Path directory) {
    return Files.exists(directory.resolve(IDENTITY));
  }

  /** Returns the metadata voters that a broker has stored, or an empty list if they are unknown. */
  private List<Integer> voters(int node) {
    var identity = new Properties();
    try (Reader in = Files.newBufferedReader(directory(node).resolve(IDENTITY))) {
      identity.load(in);
      return Stream.of(identity.getProperty("voters", "").split(",", -1))
          .filter(id -> !id.isEmpty())
          .map(Integer::valueOf)
          .toList();
    } catch (IOException | IllegalArgumentException damaged) {
      return List.of(); // the broker reports this when it starts
    }
  }
}
