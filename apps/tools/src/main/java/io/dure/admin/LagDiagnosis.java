package io.dure.admin;

import io.dure.model.LagPoint;
import io.dure.model.LagProblem;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The most likely explanation of a group's lag.
 *
 * @param partitions the partitions that the explanation refers to
 */
public record LagDiagnosis(Kind kind, List<Lag> partitions) {
  /**
   * A partition for which the group has committed an offset.
   *
   * @param records negative if unknown, like {@code ageMs}
   * @param waitingMs how long the committed offset has not changed while records were waiting
   * @param ageMs the age of the oldest unconsumed record
   */
  public record Lag(
      String topic, int partition, long records, boolean isAssigned, long waitingMs, long ageMs) {}

  /** The explanations. The first one that applies is used. */
  public enum Kind {
    /** The leader of a share-partition reports a problem. */
    PROBLEM,
    NO_MEMBERS,
    /** A request to shut down applies to members of a streams group. */
    SHUTTING_DOWN,
    /** The topics of a streams group have a {@link TopologyProblem}. */
    NOT_READY,
    REBALANCING,
    STUCK,
    UNASSIGNED,
    NO_COMMITS,
    UNKNOWN,
    /** The group also reads topics that the user may not describe. */
    HIDDEN,
    /** A quota delays its members. */
    THROTTLED,
    UP_TO_DATE,
    FALLING_BEHIND,
    CATCHING_UP,
    CONSUMING
  }

  private static final Set<String> REBALANCING_STATES =
      Set.of("PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling");

  /** The time without a commit after which a partition with waiting records is stuck. */
  public static final long STUCK_MS = 60_000;

  /** The age of an unconsumed record from which a group is far behind. */
  private static final long FAR_BEHIND_MS = 3_600_000;

  /** The period over which the direction of the lag is determined. */
  private static final long WINDOW_MS = 300_000;

  private static final int MIN_POINTS = 4;

  /**
   * What is known of a consumer group.
   *
   * @param state Kafka's name of the group state
   * @param unmeasured the number of partitions whose lag is unknown
   * @param trend the recent total lag, oldest first
   */
  public record Facts(
      String state,
      boolean hasMembers,
      boolean isShuttingDown,
      List<Lag> lags,
      long unmeasured,
      List<LagPoint> trend) {
    public LagDiagnosis diagnosis() {
      if (!hasMembers) {
        return new LagDiagnosis(Kind.NO_MEMBERS, List.of());
      }
      if (isShuttingDown) {
        return new LagDiagnosis(Kind.SHUTTING_DOWN, List.of());
      }
      if (state.equals(StreamsDescription.NOT_READY)) {
        return new LagDiagnosis(Kind.NOT_READY, List.of());
      }
      if (REBALANCING_STATES.contains(state)) {
        return new LagDiagnosis(Kind.REBALANCING, List.of());
      }
      List<Lag> stuck =
          lagging().filter(it -> it.isAssigned() && it.waitingMs() >= STUCK_MS).toList();
      if (!stuck.isEmpty()) {
        return new LagDiagnosis(Kind.STUCK, stuck);
      }
      List<Lag> unassigned = lagging().filter(it -> !it.isAssigned()).toList();
      return unassigned.isEmpty()
          ? new LagDiagnosis(overall(), List.of())
          : new LagDiagnosis(Kind.UNASSIGNED, unassigned);
    }

    /** Returns why the group needs attention. One that is idle on idle topics does not. */
    public Optional<LagProblem> problem(String group) {
      LagDiagnosis diagnosis = diagnosis();
      if (diagnosis.kind() == Kind.STUCK) {
        return worst(group, LagProblem.Kind.STUCK, diagnosis.partitions().stream(), Lag::waitingMs);
      }
      return worst(
          group,
          hasMembers ? LagProblem.Kind.FAR_BEHIND : LagProblem.Kind.STOPPED,
          lagging().filter(it -> it.ageMs() >= FAR_BEHIND_MS && (hasMembers || isGrowing(trend))),
          Lag::ageMs);
    }

    /** A lag of 1 can be a transaction marker, past which many applications never commit. */
    private Stream<Lag> lagging() {
      return lags.stream().filter(it -> it.records() > 1);
    }

    private Kind overall() {
      if (lags.isEmpty()) {
        return Kind.NO_COMMITS;
      }
      if (unmeasured > 0) {
        return Kind.UNKNOWN;
      }
      return lags.stream().allMatch(it -> it.records() == 0) ? Kind.UP_TO_DATE : direction(trend);
    }
  }

  /** Returns this diagnosis, unless a quota or the hidden partitions explain more. */
  public LagDiagnosis given(boolean hasHidden, boolean isThrottled) {
    boolean isSlow =
        Set.of(
                Kind.STUCK,
                Kind.NO_COMMITS,
                Kind.UNKNOWN,
                Kind.FALLING_BEHIND,
                Kind.CATCHING_UP,
                Kind.CONSUMING)
            .contains(kind);
    if (isThrottled && isSlow) {
      return new LagDiagnosis(Kind.THROTTLED, List.of());
    }
    return hasHidden && Set.of(Kind.NO_COMMITS, Kind.UNKNOWN, Kind.UP_TO_DATE).contains(kind)
        ? new LagDiagnosis(Kind.HIDDEN, List.of())
        : this;
  }

  private static Optional<LagProblem> worst(
      String group, LagProblem.Kind kind, Stream<Lag> lags, ToLongFunction<Lag> durationMs) {
    return lags.max(Comparator.comparingLong(durationMs))
        .map(it ->
            new LagProblem(group, kind, it.topic(), it.partition(), durationMs.applyAsLong(it)));
  }

  /** Returns whether the lag has increased at any time in the trend. */
  public static boolean isGrowing(List<LagPoint> trend) {
    return IntStream.range(1, trend.size())
        .anyMatch(i -> trend.get(i).lag() > trend.get(i - 1).lag());
  }

  /**
   * Compares the two halves of the window. Lag fluctuates between commits, so there is a direction
   * only if their ranges do not overlap and the lag has changed by a tenth.
   */
  public static Kind direction(List<LagPoint> trend) {
    List<Long> lags =
        trend.stream()
            .filter(point -> trend.getLast().atMs() - point.atMs() <= WINDOW_MS)
            .map(LagPoint::lag)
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
}
