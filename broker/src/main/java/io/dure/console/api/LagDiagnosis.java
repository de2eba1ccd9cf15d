package io.dure.console.api;

import io.dure.console.node.GroupLag.Lag;
import io.dure.console.node.LagHistory.Point;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.text.JsonWriter;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * The most likely explanation of a group's lag.
 *
 * @param partitions the partitions that the explanation refers to
 */
record LagDiagnosis(Kind kind, List<Lag> partitions) {
  /** The explanations. The first one that applies is used. */
  enum Kind {
    /** The leader of a share-partition reports a problem. */
    PROBLEM,
    NO_MEMBERS,
    REBALANCING,
    STUCK,
    UNASSIGNED,
    NO_COMMITS,
    UNKNOWN,
    UP_TO_DATE,
    FALLING_BEHIND,
    CATCHING_UP,
    CONSUMING
  }

  private static final Set<String> REBALANCING_STATES =
      Set.of("PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling");

  /** The time without a commit after which a partition with waiting records is stuck. */
  private static final long STUCK_MS = 60_000;

  /** The period over which the direction of the lag is determined. */
  private static final long WINDOW_MS = 300_000;

  private static final int MIN_POINTS = 4;
  private static final int MAX_NAMED_PARTITIONS = 5;

  /**
   * @param state Kafka's name of the group state
   * @param trend the recent total lag, oldest first
   * @param waitingMs how long the committed offset has not changed while records were waiting
   */
  static LagDiagnosis of(
      String state, GroupProgress progress, List<Point> trend, ToLongFunction<Lag> waitingMs) {
    if (progress.members().isEmpty()) {
      return new LagDiagnosis(Kind.NO_MEMBERS, List.of());
    }
    if (REBALANCING_STATES.contains(state)) {
      return new LagDiagnosis(Kind.REBALANCING, List.of());
    }
    // A lag of 1 can be a transaction marker, past which many applications never commit.
    List<Lag> lagging = progress.lags().stream().filter(lag -> lag.records() > 1).toList();
    List<Lag> stuck =
        lagging.stream()
            .filter(lag -> progress.isAssigned(lag) && waitingMs.applyAsLong(lag) >= STUCK_MS)
            .toList();
    if (!stuck.isEmpty()) {
      return new LagDiagnosis(Kind.STUCK, stuck);
    }
    List<Lag> unassigned = lagging.stream().filter(lag -> !progress.isAssigned(lag)).toList();
    return unassigned.isEmpty()
        ? new LagDiagnosis(overall(progress, trend), List.of())
        : new LagDiagnosis(Kind.UNASSIGNED, unassigned);
  }

  private static Kind overall(GroupProgress progress, List<Point> trend) {
    if (progress.lags().isEmpty()) {
      return Kind.NO_COMMITS;
    }
    if (progress.unmeasured() > 0) {
      return Kind.UNKNOWN;
    }
    return progress.records() == 0 ? Kind.UP_TO_DATE : direction(trend);
  }

  /**
   * Compares the two halves of the window. Lag fluctuates between commits, so there is a direction
   * only if their ranges do not overlap and the lag has changed by a tenth.
   */
  static Kind direction(List<Point> trend) {
    List<Long> lags =
        trend.stream()
            .filter(point -> trend.getLast().atMs() - point.atMs() <= WINDOW_MS)
            .map(Point::lag)
            .toList();
    if (lags.size() < MIN_POINTS
        || Math.abs(lags.getLast() - lags.getFirst()) <= lags.getFirst() / 10) {
      return Kind.CONSUMING;
    }
    int half = lags.size() / 2;
    var earlier = lags.stream().limit(half).mapToLong(Long::longValue).summaryStatistics();
    var later = lags.stream().skip(half).mapToLong(Long::longValue).summaryStatistics();
    if (later.getMin() > earlier.getMax()) {
      return Kind.FALLING_BEHIND;
    }
    return later.getMax() < earlier.getMin() ? Kind.CATCHING_UP : Kind.CONSUMING;
  }

  /** Adds the members {@code trend} and {@code diagnosis} to a group's object. */
  void write(JsonWriter json, List<Point> trend) {
    record Diagnosis(Kind kind, int total, List<TopicPartition> partitions) {}
    var named =
        partitions.stream()
            .limit(MAX_NAMED_PARTITIONS)
            .map(it -> new TopicPartition(it.topic(), it.partition()));
    json.put("trend", trend.stream().map(it -> List.of(it.atMs(), it.lag())).toList());
    json.put("diagnosis", new Diagnosis(kind, partitions.size(), named.toList()));
  }
}
