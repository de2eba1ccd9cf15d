package io.dure.rpc;

import io.dure.model.CopyStop;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorPhase;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;
import java.util.stream.Collectors;

/**
 * The state and progress of a mirrored partition, or the totals of a topic or mirror. The totals
 * cover the read-only partitions. A total is empty if there are none, or if the value of any of
 * them is unknown.
 *
 * @param reason the cause of a state that needs attention; for a total, that of the first partition
 *     in this state
 * @param partitions the number of partitions, including the writable ones
 * @param stopped the number of read-only partitions that have stopped
 * @param lag the number of offsets that are missing
 * @param behindMs the longest time since a partition was complete; 0 only if the lag is 0
 * @param contactAgeMs the longest time since the source responded for a partition
 * @param copiedBytes the bytes that the current leaders have copied
 */
public record MirrorSummary(
    MirrorState state,
    Optional<String> reason,
    int partitions,
    int stopped,
    Optional<Long> lag,
    Optional<Long> behindMs,
    Optional<Long> contactAgeMs,
    long copiedBytes,
    long bytesPerSecond) {

  /**
   * Returns the totals of a mirror. Its lag is unknown while its coordinator cannot reach the
   * source. A topic that the source no longer has does not count towards the lag.
   */
  public static MirrorSummary of(MirrorReport mirror) {
    List<MirrorFinding> problems = mirror.sync().map(SyncStatus::problemCodes).orElse(List.of());
    Set<String> gone =
        problems.stream()
            .filter(it -> it.code() == MirrorFinding.Code.TOPIC_GONE)
            .map(MirrorFinding::name)
            .collect(Collectors.toSet());
    boolean hasOthers =
        mirror.topics().stream()
            .anyMatch(it -> !it.phase().isWritable() && !gone.contains(it.name()));
    MirrorSummary total =
        mirror.topics().stream()
            .map(topic ->
                hasOthers && gone.contains(topic.name())
                    ? of(mirror, topic).withoutLag()
                    : of(mirror, topic))
            .reduce(MirrorSummary::plus)
            .filter(it -> mirror.finished() || !it.state.isWritable())
            .orElseGet(() -> withoutCopies(mirror));
    Optional<String> problem = mirror.sync().flatMap(SyncStatus::sourceProblem);
    if (problem.isPresent() && !total.state.isWritable()) {
      return total.withUnreachableSource(problem.get());
    }
    Optional<String> difference =
        mirror.sync().isEmpty()
            ? Optional.of(SyncStatus.UNKNOWN)
            : problems.stream()
                .filter(MirrorFinding::blocking)
                .findFirst()
                .map(MirrorFinding::message);
    return total.state == MirrorState.IN_SYNC && difference.isPresent()
        ? total.in(MirrorState.INCOMPLETE, difference)
        : total;
  }

  /** Returns the totals of a topic. */
  public static MirrorSummary of(MirrorReport mirror, MirrorReport.Topic topic) {
    return topic.partitions().stream()
        .map(partition -> of(mirror, topic, partition))
        .reduce(MirrorSummary::plus)
        .orElseGet(() -> idle(MirrorState.WAITING, Optional.empty(), 0));
  }

  /** Returns the state of one partition. */
  public static MirrorSummary of(
      MirrorReport mirror, MirrorReport.Topic topic, MirrorReport.Partition partition) {
    MirrorState state = stateOf(mirror, topic.phase(), partition);
    if (state.isWritable()) {
      return idle(state, Optional.empty(), 1);
    }
    Optional<CopyProgress> progress = partition.progress();
    Optional<String> reason =
        switch (state) {
          case STOPPED -> partition.stop().map(CopyStop::detail);
          case WAITING -> Optional.of(reasonToWait(partition));
          default -> Optional.empty();
        };
    return new MirrorSummary(
        state,
        reason,
        1,
        partition.stop().isPresent() ? 1 : 0,
        progress.flatMap(CopyProgress::lag),
        progress.flatMap(CopyProgress::behindMs),
        progress.flatMap(CopyProgress::contactAgeMs),
        progress.map(CopyProgress::copiedBytes).orElse(0L),
        progress.map(CopyProgress::bytesPerSecond).orElse(0L));
  }

  private static MirrorState stateOf(
      MirrorReport mirror, MirrorPhase phase, MirrorReport.Partition partition) {
    return switch (phase) {
      case PROMOTED -> MirrorState.PROMOTED;
      case FAILED_OVER -> MirrorState.FAILED_OVER;
      case FAILING_OVER -> MirrorState.FAILING_OVER;
      case FOLLOWING, CATCHING_UP, SEALING -> {
        Optional<Long> lag =
            partition.progress().filter(it -> it.problem().isEmpty()).flatMap(CopyProgress::lag);
        if (partition.stop().isPresent()) {
          yield MirrorState.STOPPED;
        } else if (mirror.paused()) {
          yield MirrorState.PAUSED;
        } else if (lag.isEmpty() && phase != MirrorPhase.SEALING) {
          yield MirrorState.WAITING;
        } else if (phase != MirrorPhase.FOLLOWING) {
          yield MirrorState.PROMOTING;
        }
        yield lag.orElseThrow() > 0 ? MirrorState.COPYING : MirrorState.IN_SYNC;
      }
    };
  }

  private static String reasonToWait(MirrorReport.Partition partition) {
    if (partition.progress().isPresent()) {
      return partition.progress().get().problem().orElse("Waiting for a response from the source.");
    }
    return partition
        .leader()
        .map(leader -> "Broker " + leader.value() + " has not reported the partition's progress.")
        .orElse("The partition has no leader.");
  }

  /** Returns the totals of a mirror that has no read-only topic. */
  private static MirrorSummary withoutCopies(MirrorReport mirror) {
    int partitions = mirror.topics().stream().mapToInt(it -> it.partitions().size()).sum();
    if (mirror.finished()) {
      return idle(MirrorState.PROMOTED, Optional.empty(), partitions);
    } else if (mirror.switchPhase().isPresent()) {
      boolean failover = mirror.switchPhase().get() == MirrorPhase.FAILING_OVER;
      MirrorState state = failover ? MirrorState.FAILING_OVER : MirrorState.PROMOTING;
      return idle(state, Optional.empty(), partitions);
    } else if (mirror.paused()) {
      return idle(MirrorState.PAUSED, Optional.empty(), partitions);
    }
    return idle(
        MirrorState.WAITING,
        Optional.of("Waiting for topics to copy from the source."),
        partitions);
  }

  private static MirrorSummary idle(MirrorState state, Optional<String> reason, int partitions) {
    Optional<Long> unknown = Optional.empty();
    return new MirrorSummary(state, reason, partitions, 0, unknown, unknown, unknown, 0, 0);
  }

  private MirrorSummary in(MirrorState next, Optional<String> cause) {
    return new MirrorSummary(
        next, cause, partitions, stopped, lag, behindMs, contactAgeMs, copiedBytes, bytesPerSecond);
  }

  /** Returns the totals of a waiting topic as if it had nothing to copy. */
  private MirrorSummary withoutLag() {
    Optional<Long> zero = Optional.of(0L);
    return state == MirrorState.WAITING
        ? new MirrorSummary(
            MirrorState.IN_SYNC, Optional.empty(), partitions, 0, zero, zero, zero, copiedBytes, 0)
        : this;
  }

  private MirrorSummary plus(MirrorSummary other) {
    MirrorSummary first = other.state.compareTo(state) < 0 ? other : this;
    return new MirrorSummary(
        first.state,
        first.reason,
        partitions + other.partitions,
        stopped + other.stopped,
        combine(other, MirrorSummary::lag, MirrorSummary::saturatedSum),
        combine(other, MirrorSummary::behindMs, Math::max),
        combine(other, MirrorSummary::contactAgeMs, Math::max),
        copiedBytes + other.copiedBytes,
        bytesPerSecond + other.bytesPerSecond);
  }

  private Optional<Long> combine(
      MirrorSummary other,
      Function<MirrorSummary, Optional<Long>> value,
      LongBinaryOperator operator) {
    if (state.isWritable() || other.state.isWritable()) {
      return value.apply(state.isWritable() ? other : this);
    }
    return value.apply(this).flatMap(a -> value.apply(other).map(b -> operator.applyAsLong(a, b)));
  }

  /** Adds two lags, which the source's end offsets can make arbitrarily large. */
  static long saturatedSum(long a, long b) {
    return a > Long.MAX_VALUE - b ? Long.MAX_VALUE : a + b;
  }

  private MirrorSummary withUnreachableSource(String problem) {
    boolean waits = state.compareTo(MirrorState.WAITING) >= 0;
    return new MirrorSummary(
        waits ? MirrorState.WAITING : state,
        waits ? Optional.of(problem) : reason,
        partitions,
        stopped,
        Optional.empty(),
        behindMs.filter(ms -> ms > 0),
        contactAgeMs,
        copiedBytes,
        bytesPerSecond);
  }
}
