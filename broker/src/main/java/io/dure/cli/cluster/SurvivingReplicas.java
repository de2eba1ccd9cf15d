package io.dure.cli.cluster;

import static io.dure.base.Json.object;

import io.dure.cli.client.ClusterView.Partition;
import io.dure.cli.client.Parallel;
import io.dure.cli.terminal.Bytes;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Ink;
import io.dure.rpc.AdminRequest.DescribeReplicas;
import io.dure.rpc.ReplicaReport;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The replicas of a partition without a leader, and which of them would lead if the partition
 * continued with the remaining ones.
 *
 * @param live the live brokers
 * @param copies by broker, of those that report
 */
record SurvivingReplicas(
    Partition partition, Set<Integer> live, Map<Integer, ReplicaReport> copies) {
  static final List<String> HEADS =
      List.of("PARTITION", "BROKER", "STATE", "FIRST", "LAST", "EPOCH", "SIZE", "COPY");

  /**
   * The controller's order: by the last joined epoch, then by the end. Replicas that have joined no
   * epoch come last, incomplete ones and those that are still being added.
   */
  private static final Comparator<ReplicaReport> FURTHEST =
      Comparator.<ReplicaReport>comparingInt(copy -> Math.max(copy.joinedEpoch(), -1))
          .thenComparingLong(ReplicaReport::end);

  /** Reads the replicas from the live brokers. */
  static Map<Partition, SurvivingReplicas> read(
      NodeReports reports, Collection<Partition> partitions, Set<Integer> live) {
    List<Integer> brokers = List.copyOf(live);
    List<Map<DescribeReplicas.Partition, ReplicaReport>> reported =
        Parallel.map(
            brokers,
            broker ->
                reports.replicas(
                    broker,
                    partitions.stream()
                        .filter(it -> it.replicas().contains(broker))
                        .map(SurvivingReplicas::name)
                        .toList()));
    Map<Partition, SurvivingReplicas> left = new LinkedHashMap<>();
    for (Partition each : partitions) {
      Map<Integer, ReplicaReport> copies = new HashMap<>();
      for (int i = 0; i < brokers.size(); i++) {
        ReplicaReport copy = reported.get(i).get(name(each));
        if (copy != null) {
          copies.put(brokers.get(i), copy);
        }
      }
      left.put(each, new SurvivingReplicas(each, live, copies));
    }
    return left;
  }

  private static DescribeReplicas.Partition name(Partition partition) {
    return new DescribeReplicas.Partition(partition.topic(), partition.index());
  }

  /**
   * Returns the replica that would lead. A replica that is still being added counts as well,
   * because it may hold more than the others that are left.
   */
  private Optional<Map.Entry<Integer, ReplicaReport>> furthest() {
    Optional<Map.Entry<Integer, ReplicaReport>> best = Optional.empty();
    for (int broker : partition.replicas()) {
      ReplicaReport copy = copies.get(broker);
      if (copy != null
          && copy.isUsable()
          && (best.isEmpty() || FURTHEST.compare(copy, best.get().getValue()) > 0)) {
        best = Optional.of(Map.entry(broker, copy));
      }
    }
    return best;
  }

  /** Returns the broker that would lead; empty if no live broker reports a usable replica. */
  Optional<Integer> wouldLead() {
    return furthest().map(Map.Entry::getKey);
  }

  /** Returns the live brokers whose replica is out of use because the disk failed. */
  List<Integer> outOfUse() {
    return partition.replicas().stream().filter(this::isOutOfUse).toList();
  }

  private boolean isOutOfUse(int broker) {
    return Optional.ofNullable(copies.get(broker)).filter(copy -> !copy.isUsable()).isPresent();
  }

  /** Returns the live brokers whose replica can be used. */
  List<Integer> left() {
    return partition.replicas().stream()
        .filter(broker -> live.contains(broker) && !isOutOfUse(broker))
        .toList();
  }

  /** Returns all other brokers with a replica. */
  List<Integer> lost() {
    List<Integer> left = left();
    return partition.replicas().stream().filter(broker -> !left.contains(broker)).toList();
  }

  /**
   * Returns what to do about the partitions that have no replica left, which no recovery can help;
   * empty if every partition has one.
   */
  static Optional<String> adviceWhereNoneIsLeft(Collection<SurvivingReplicas> partitions) {
    String names =
        partitions.stream()
            .filter(each -> each.left().isEmpty())
            .map(each -> each.partition().topic() + "-" + each.partition().index())
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "No copy is left of "
                + names
                + ": only a lost broker that returns with its data helps. If none will, copy what"
                + " the topic's other partitions hold, then delete the topic.");
  }

  /** Returns how many records the longest remaining replica has beyond the one that would lead. */
  long lacking() {
    long longest = copies.values().stream().mapToLong(ReplicaReport::end).max().orElse(0);
    return furthest().map(best -> longest - best.getValue().end()).orElse(0L);
  }

  /** Returns a map for each broker, for JSON output. */
  List<Map<String, Object>> asMaps() {
    return partition.replicas().stream().map(this::asMap).toList();
  }

  private static Map<String, Object> json(ReplicaReport copy) {
    return object(
        "complete", copy.flaw().isEmpty(),
        "flaw", copy.flaw(),
        "start", copy.start(),
        "end", copy.end(),
        "joinedEpoch", copy.joinedEpoch(),
        "lastEpoch", copy.lastEpoch(),
        "sizeBytes", copy.sizeBytes());
  }

  private Map<String, Object> asMap(int broker) {
    Map<String, Object> map = object("broker", broker, "live", live.contains(broker));
    Optional.ofNullable(copies.get(broker)).ifPresent(copy -> map.putAll(json(copy)));
    return map;
  }

  /** Returns the table rows for {@link #HEADS}. */
  List<List<Cell>> rows() {
    return partition.replicas().stream().map(this::row).toList();
  }

  private List<Cell> row(int broker) {
    var name = new Cell(partition.topic() + "-" + partition.index(), Ink.NAME);
    Cell state = live.contains(broker) ? new Cell("live", Ink.GOOD) : new Cell("away", Ink.BAD);
    Optional<ReplicaReport> copy = Optional.ofNullable(copies.get(broker));
    Cell none = Cell.of("-");
    if (copy.filter(ReplicaReport::isUsable).isEmpty()) {
      Cell why =
          copy.flatMap(ReplicaReport::flaw)
              .map(flaw -> new Cell(flaw, Ink.BAD))
              .orElse(Cell.of("not known"));
      return List.of(name, Cell.of(broker), state, none, none, none, none, why);
    }
    boolean isEmpty = copy.get().end() == copy.get().start();
    return List.of(
        name,
        Cell.of(broker),
        state,
        isEmpty ? none : Cell.of(copy.get().start()),
        isEmpty ? none : Cell.of(copy.get().end() - 1),
        isEmpty ? none : Cell.of(copy.get().lastEpoch()),
        Cell.of(Bytes.text(copy.get().sizeBytes())),
        copy.get()
            .flaw()
            .map(flaw -> new Cell(flaw + lead(broker), Ink.WARN))
            .orElseGet(() -> Cell.of("complete" + lead(broker))));
  }

  private String lead(int broker) {
    if (!wouldLead().equals(Optional.of(broker))) {
      return "";
    }
    return lacking() == 0
        ? "; would lead, and is the longest that is left"
        : "; would lead, and lacks %d records that the longest has".formatted(lacking());
  }
}
