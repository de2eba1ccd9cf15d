package io.dure.cli.cluster;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterView.Partition;
import io.dure.cli.client.Parallel;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.AdminRequest.DescribeReplicas;
import io.dure.rpc.ReplicaReport;
import io.dure.text.Bytes;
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
 * The replicas of a leaderless partition, and the replica that would become leader in a recovery.
 *
 * @param live the live brokers
 * @param replicaReports the reported replicas, by broker ID
 */
record SurvivingReplicas(
    Partition partition, Set<Integer> live, Map<Integer, ReplicaReport> replicaReports) {
  static final List<String> HEADINGS =
      List.of(
          "PARTITION",
          "BROKER",
          "STATE",
          "FIRST OFFSET",
          "LAST OFFSET",
          "EPOCH",
          "SIZE",
          "REPLICA");

  /**
   * The controller's election order: by last joined epoch, then by log end offset. Replicas that
   * have not joined an epoch rank last; these are incomplete or still being added.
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
    Map<Partition, SurvivingReplicas> surviving = new LinkedHashMap<>();
    for (Partition each : partitions) {
      Map<Integer, ReplicaReport> replicaReports = new HashMap<>();
      for (int i = 0; i < brokers.size(); i++) {
        ReplicaReport copy = reported.get(i).get(name(each));
        if (copy != null) {
          replicaReports.put(brokers.get(i), copy);
        }
      }
      surviving.put(each, new SurvivingReplicas(each, live, replicaReports));
    }
    return surviving;
  }

  private static DescribeReplicas.Partition name(Partition partition) {
    return new DescribeReplicas.Partition(partition.topic(), partition.index());
  }

  /**
   * Returns the replica that would become leader. Replicas that are still being added are included
   * because they may have more records than the other survivors.
   */
  private Optional<Map.Entry<Integer, ReplicaReport>> furthest() {
    Optional<Map.Entry<Integer, ReplicaReport>> best = Optional.empty();
    for (int broker : partition.replicas()) {
      ReplicaReport copy = replicaReports.get(broker);
      if (copy != null
          && copy.isUsable()
          && (best.isEmpty() || FURTHEST.compare(copy, best.get().getValue()) > 0)) {
        best = Optional.of(Map.entry(broker, copy));
      }
    }
    return best;
  }

  /**
   * Returns the broker that would become leader, or empty if no live broker reports a usable
   * replica.
   */
  Optional<Integer> wouldLead() {
    return furthest().map(Map.Entry::getKey);
  }

  /** Returns the end (exclusive) of the remote records that the recovered partition would keep. */
  Optional<Long> remoteEnd() {
    return furthest().flatMap(it -> it.getValue().remoteEnd());
  }

  /** Returns a sentence about the {@link #remoteEnd}. */
  Optional<String> remoteHint() {
    return remoteEnd()
        .map(end ->
            "%s-%d keeps its records in tiered storage, up to offset %d."
                .formatted(partition.topic(), partition.index(), end - 1));
  }

  /** Returns the live brokers whose replica is offline because of a disk failure. */
  List<Integer> failedBrokers() {
    return partition.replicas().stream().filter(this::hasFailed).toList();
  }

  private boolean hasFailed(int broker) {
    return Optional.ofNullable(replicaReports.get(broker))
        .filter(copy -> !copy.isUsable())
        .isPresent();
  }

  /** Returns the live brokers with a usable replica, which a recovery can keep. */
  private List<Integer> usable() {
    return partition.replicas().stream()
        .filter(broker -> live.contains(broker) && !hasFailed(broker))
        .toList();
  }

  /** Returns the brokers whose usable replica has the records that it had stored. */
  List<Integer> surviving() {
    return usable().stream().filter(broker -> !isIncomplete(broker)).toList();
  }

  private boolean isIncomplete(int broker) {
    return Optional.ofNullable(replicaReports.get(broker))
        .filter(copy -> copy.joinedEpoch() < 0 && copy.flaw().isPresent())
        .isPresent();
  }

  /** Returns a sentence about the records that a recovery gives up. */
  Optional<String> lossHint() {
    List<Integer> lost = lost();
    return furthest()
        .filter(_ -> !lost.isEmpty())
        .map(it ->
            "%s-%d loses any records from offset %d onward, which only %s had."
                .formatted(
                    partition.topic(),
                    partition.index(),
                    Math.max(it.getValue().end(), remoteEnd().orElse(0L)),
                    Plural.list("broker", lost)));
  }

  /** Returns the assigned brokers that are offline, or whose replica has failed or lost records. */
  List<Integer> lost() {
    List<Integer> surviving = surviving();
    return partition.replicas().stream().filter(broker -> !surviving.contains(broker)).toList();
  }

  /**
   * Returns a hint for the partitions that have no surviving replica and cannot be recovered, or
   * empty if there are no such partitions.
   */
  static Optional<String> unrecoverableHint(Collection<SurvivingReplicas> partitions) {
    String names =
        partitions.stream()
            .filter(each -> each.usable().isEmpty())
            .map(each -> each.partition().topic() + "-" + each.partition().index())
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "No replica survives for "
                + names
                + ". The data can be recovered only if a lost broker returns with its data"
                + " directory. Otherwise, copy the records from the topic's other partitions"
                + " and delete the topic.");
  }

  /**
   * Returns the number of records by which the longest surviving replica exceeds the one that would
   * become leader.
   */
  long missingRecords() {
    long longest = replicaReports.values().stream().mapToLong(ReplicaReport::end).max().orElse(0);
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
    Optional.ofNullable(replicaReports.get(broker)).ifPresent(copy -> map.putAll(json(copy)));
    return map;
  }

  /** Returns the table rows for {@link #HEADINGS}. */
  List<List<Cell>> rows() {
    return partition.replicas().stream().map(this::row).toList();
  }

  private List<Cell> row(int broker) {
    var name = new Cell(partition.topic() + "-" + partition.index(), Style.NAME);
    Cell state =
        live.contains(broker) ? new Cell("live", Style.GOOD) : new Cell("offline", Style.BAD);
    Optional<ReplicaReport> copy = Optional.ofNullable(replicaReports.get(broker));
    Cell none = Cell.of("-");
    if (copy.filter(ReplicaReport::isUsable).isEmpty()) {
      Cell why =
          copy.flatMap(ReplicaReport::flaw)
              .map(flaw -> new Cell(flaw, Style.BAD))
              .orElse(Cell.of("unknown"));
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
            .map(flaw -> new Cell(flaw + lead(broker), Style.WARN))
            .orElseGet(() -> Cell.of("undamaged" + lead(broker))));
  }

  private String lead(int broker) {
    if (!wouldLead().equals(Optional.of(broker))) {
      return "";
    }
    return missingRecords() == 0
        ? "; would become leader (longest surviving replica)"
        : "; would become leader (%s behind the longest replica)"
            .formatted(Plural.count(missingRecords(), "record"));
  }
}
