package io.dure.cli.group;

import io.dure.admin.Position;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that {@code group reset} and {@code queue reset} have in common. */
public final class ResetOptions {
  public static final String POSITION =
      "New position: earliest, latest, an offset, or a time (-1h, 2026-01-31, 2026-01-31T08:00:00Z).";

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      split = ",",
      description = "Topics to reset (default: those for which the group has offsets).")
  public List<String> topics = List.of();

  @Option(
      names = "--partition",
      paramLabel = "N",
      split = ",",
      description = "Comma-separated partitions to reset (default: all).")
  public List<Integer> partitions = List.of();

  @Option(names = "--dry-run", description = "Show the old and new offsets without changing them.")
  public boolean dryRun;

  /** Returns the permissions to read each topic in the group. */
  public List<String> grants(String group) {
    String inGroup = " " + RequiredAccess.grant("--group", group);
    return (topics.isEmpty() ? List.of("TOPIC") : topics)
        .stream().map(topic -> RequiredAccess.grant("--read", topic) + inGroup).toList();
  }

  /**
   * Sets the topics to reset, and checks that the other options apply to them.
   *
   * @param ifNone the reason why there may be no topics
   */
  public void select(List<String> selected, Position position, String ifNone) {
    topics = selected.stream().distinct().toList();
    if (topics.isEmpty()) {
      throw new CommandException(ifNone + "; specify a topic with --topic");
    }
    if (topics.size() > 1 && (!partitions.isEmpty() || position instanceof Position.Exactly)) {
      throw new CommandException(
          "%s applies to a single topic; select one of the %s with --topic"
              .formatted(
                  partitions.isEmpty() ? "an offset" : "--partition",
                  Plural.list("topic", topics)));
    }
  }
}
