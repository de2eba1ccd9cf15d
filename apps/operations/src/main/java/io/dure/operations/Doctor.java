package io.dure.operations;

import io.dure.base.PartitionId;
import io.dure.doctor.Finding;
import io.dure.model.BackupStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs the checkup of the cluster, for the console and for {@code dure doctor}. It needs neither a
 * controller nor an open console. It does not connect to the advertised addresses, because the
 * result depends on where the caller runs.
 *
 * <p>One checkup runs at a time, and all callers that wait meanwhile share the next {@link Survey}.
 * The load on the cluster therefore does not grow with the number of callers, and no caller
 * receives observations from before its call. Thread-safe.
 */
public final class Doctor {
  /** The topics and groups that a user may describe. */
  public record Visibility(
      Predicate<String> topics, Predicate<String> groups, Predicate<String> transactionalIds) {}

  /**
   * @param findings most urgent first
   * @param brokers the number of registered brokers, without controller-only nodes
   * @param partitions the number of partitions that were checked
   * @param backup empty if it could not be read
   */
  public record Report(
      List<Finding> findings, int brokers, int partitions, Optional<BackupStatus> backup) {}

  private final NodeView node;
  private final Supplier<LagProblems> lagProblems;
  private final Executor threads;

  /** Fair, so that a caller waits for at most two surveys. */
  private final ReentrantLock lock = new ReentrantLock(true);

  private final AtomicLong startedSurveys = new AtomicLong();

  /** The survey that was started last, if it succeeded. Guarded by {@link #lock}. */
  private Optional<Survey> latest = Optional.empty();

  /**
   * @param node not filtered for any user
   * @param lagProblems supplies the problems of all groups; may block
   * @param threads runs the requests to the other nodes, which block
   */
  public Doctor(NodeView node, Supplier<LagProblems> lagProblems, Executor threads) {
    this.node = node;
    this.lagProblems = lagProblems;
    this.threads = threads;
  }

  /**
   * Returns the findings for a user who may describe the cluster. Blocks.
   *
   * @param unhealthySinceMs the wall clock times at which partitions became unhealthy. Replicas of
   *     these partitions are reported as out of sync after a grace period, and others at once
   */
  public Report examine(Visibility visibility, Map<PartitionId, Long> unhealthySinceMs) {
    long startedBefore = startedSurveys.get();
    lock.lock();
    try {
      if (latest.isEmpty() || startedSurveys.get() == startedBefore) {
        latest = Optional.empty();
        startedSurveys.incrementAndGet();
        latest = Optional.of(Survey.of(node, lagProblems, threads));
      }
      return new Diagnosis(latest.orElseThrow(), node, visibility).report(unhealthySinceMs);
    } finally {
      lock.unlock();
    }
  }
}
