package io.dure.cli.cluster;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.base.NodeId;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.client.DureAdmin;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.AdminRequest.GiveUpRecords;
import io.dure.rpc.CorruptRange;
import io.dure.text.PrintableText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * {@code dure broker accept-damage}: gives up the corrupt records that leaders cannot repair.
 * Performs a dry run unless the user accepts the data loss.
 */
@Command(
    name = "accept-damage",
    mixinStandardHelpOptions = true,
    description = {
      "Give up corrupt records that no replica has, so that consumers and followers skip them.",
      "Without --yes-lose-data, it only shows their offsets. Waits up to 2 minutes for the",
      "brokers to rewrite their segments unless --timeout is given."
    })
final class AcceptDamageCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(250);

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Option(names = "--topic", paramLabel = "TOPIC", description = "Only the damage of this topic.")
  Optional<String> topic = Optional.empty();

  @Option(
      names = "--partition",
      paramLabel = "N",
      description = "With --topic, only this partition.")
  Optional<Integer> partition = Optional.empty();

  @Option(
      names = "--yes-lose-data",
      description = "Give up the records permanently. All other records keep their offsets.")
  boolean yes;

  private record Found(int broker, CorruptRange range) {
    String partition() {
      return PrintableText.escape(range.topic()) + "-" + range.partition();
    }

    boolean overlaps(Found other) {
      return broker == other.broker
          && partition().equals(other.partition())
          && range.from() < other.range.end()
          && other.range.from() < range.end();
    }

    Map<String, Object> asMap() {
      return object(
          "topic", range.topic(),
          "partition", range.partition(),
          "broker", broker,
          "from", range.from(),
          "end", range.end(),
          "cause", range.cause());
    }
  }

  @Override
  public Integer call() throws Exception {
    if (partition.isPresent() && topic.isEmpty()) {
      throw new ParameterException(
          Objects.requireNonNull(cluster.command).commandLine(), "--partition requires --topic");
    }
    ClusterView view;
    try (Admin admin = cluster.connection().majorityAdmin()) {
      view = ClusterView.read(admin, true);
    }
    List<Found> found =
        corruptRanges(brokers(view, true)).stream().filter(it -> it.range().isOnLeader()).toList();
    if (found.isEmpty() && topic.isPresent()) {
      throw new CommandException(
          "no leader has reported corrupt records there; see %s doctor".formatted(DURE));
    }
    if (!cluster.json() && !found.isEmpty()) {
      show(found, brokers(view, false));
    }
    if (yes) {
      giveUp(found);
    }
    cluster
        .format()
        .print(
            object("done", yes, "damage", found.stream().map(Found::asMap).toList()),
            summary(found));
    return 0;
  }

  private static List<Integer> brokers(ClusterView view, boolean live) {
    return view.brokers().stream()
        .filter(it -> it.live() == live)
        .map(ClusterView.Broker::id)
        .toList();
  }

  private List<Found> corruptRanges(Collection<Integer> brokers)
      throws ExecutionException, InterruptedException {
    List<Found> found = new ArrayList<>();
    for (int broker : brokers) {
      admin().call(new DescribeNode(NodeId.of(broker))).corruptRanges().stream()
          .filter(it -> topic.map(it.topic()::equals).orElse(true))
          .filter(it -> partition.map(index -> index == it.partition()).orElse(true))
          .forEach(it -> found.add(new Found(broker, it)));
    }
    return found;
  }

  private DureAdmin admin() {
    return cluster.connection().dureAdmin();
  }

  private static void show(List<Found> found, List<Integer> offline) {
    TerminalOutput output = TerminalOutput.standard();
    output.table(
        List.of("PARTITION", "LEADER", "OFFSETS", "CAUSE"),
        found.stream()
            .map(it ->
                List.of(
                    Cell.of(it.partition()),
                    Cell.of(it.broker()),
                    Cell.of(it.range().from() + " to " + (it.range().end() - 1)),
                    Cell.of(PrintableText.escape(it.range().cause()))))
            .toList());
    if (!offline.isEmpty()) {
      output.line(
          "warning: an offline broker may have these records: " + Plural.list("broker", offline));
    }
  }

  /** Returns when the ranges are gone. The leaders try the other replicas once more. */
  private void giveUp(List<Found> found) throws ExecutionException, InterruptedException {
    for (Found each : found) {
      CorruptRange range = each.range();
      admin()
          .call(
              new GiveUpRecords(
                  NodeId.of(each.broker()),
                  range.topic(),
                  range.partition(),
                  range.from(),
                  range.end()));
    }
    Duration timeout =
        cluster.isGiven("--timeout") ? Duration.ofMillis(cluster.timeoutMs) : TIMEOUT;
    long deadlineNs = System.nanoTime() + timeout.toNanos();
    List<Integer> leaders = found.stream().map(Found::broker).distinct().toList();
    while (corruptRanges(leaders).stream().anyMatch(it -> found.stream().anyMatch(it::overlaps))) {
      if (System.nanoTime() - deadlineNs > 0) {
        throw new CommandException(
            "some offsets are still corrupt. The leaders keep trying; they need free space for a"
                + " segment, and wait if it has further damage. Repeat the command to see it");
      }
      Thread.sleep(POLL);
    }
  }

  private String summary(List<Found> found) {
    if (found.isEmpty()) {
      return "no leader has reported corrupt records";
    }
    long offsets = found.stream().mapToLong(it -> it.range().end() - it.range().from()).sum();
    return yes
        ? "consumers and followers now pass "
            + Plural.count(offsets, "offset")
            + " that had been corrupt"
        : "No changes were made. To give up these records, add --yes-lose-data.";
  }
}
