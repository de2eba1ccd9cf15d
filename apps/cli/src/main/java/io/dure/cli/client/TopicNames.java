package io.dure.cli.client;

import io.dure.cli.terminal.CommandException;
import io.dure.rpc.TopicSelection;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicListing;
import picocli.CommandLine.Option;

/** The option that turns the topic names of a command into patterns, with the syntax of mirrors. */
public final class TopicNames {
  @Option(
      names = "--regex",
      description =
          "Treat each topic as a regular expression for whole names. It matches no internal topic.")
  public boolean isRegex;

  /** Returns the given names without duplicates, or the topics that they match as patterns. */
  public List<String> resolve(Admin admin, List<String> names)
      throws ExecutionException, InterruptedException {
    if (isRegex) {
      return matching(admin, names, false);
    }
    for (String name : names) {
      if (name.contains("*")) {
        throw new CommandException(
            name
                + " is not a topic name; for a regular expression, such as 'orders.*', add --regex");
      }
    }
    return names.stream().distinct().toList();
  }

  /** Returns the matching topics in order, or all without a pattern. Fails if one matches none. */
  public static List<String> matching(Admin admin, List<String> patterns, boolean withInternal)
      throws ExecutionException, InterruptedException {
    List<String> topics =
        admin.listTopics(new ListTopicsOptions().listInternal(true)).listings().get().stream()
            .filter(it -> withInternal || !it.isInternal() || patterns.contains(it.name()))
            .map(TopicListing::name)
            .toList();
    return among(topics, patterns);
  }

  /** Returns those of the topics that match. Fails if a pattern matches none. */
  public static List<String> among(List<String> topics, List<String> patterns) {
    return switch (TopicSelection.among("this cluster", topics, patterns)) {
      case TopicSelection.Rejected(String message) -> throw new CommandException(message);
      case TopicSelection.Selected(List<String> names) -> names;
    };
  }
}
