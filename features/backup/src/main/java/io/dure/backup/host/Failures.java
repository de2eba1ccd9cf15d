package io.dure.backup.host;

import static java.util.Comparator.comparing;

import io.dure.backup.store.BackupException;
import io.dure.base.StepException;
import io.dure.model.BackupStatus.Problem;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The consecutive failures of a recurring task, which determine its backoff and its status. */
public final class Failures {
  private static final Logger LOG = LoggerFactory.getLogger(Failures.class);
  private static final long FIRST_BACKOFF_MS = 200;

  /** The first failures are usually caused by an election. */
  private static final int SILENT_FAILURES = 2;

  private final String task;
  private final long maxBackoffMs;
  private Optional<Problem> problem = Optional.empty();
  private int count;

  /**
   * @param task completes "failed to"
   */
  public Failures(String task, long maxBackoffMs) {
    this.task = task;
    this.maxBackoffMs = maxBackoffMs;
  }

  /** Records the failure of the attempt that began at {@code wallMs}, and returns the backoff. */
  public long add(StepException e, long wallMs) {
    long sinceMs = problem.map(Problem::sinceMs).orElse(wallMs);
    problem =
        Optional.of(new Problem(e.text(), BackupException.of(e).isPermanent(), sinceMs, wallMs));
    count++;
    if (count > SILENT_FAILURES && (Integer.bitCount(count) == 1 || count % 64 == 0)) {
      LOG.warn("failed to {} ({} attempts): {}", task, count, e.text());
    }
    return Math.min(maxBackoffMs, FIRST_BACKOFF_MS << Math.min(count - 1, 20));
  }

  /**
   * Records the outcome of an attempt with several steps, and returns the backoff if any failed.
   */
  public Optional<Long> update(List<StepException> problems, long wallMs) {
    if (problems.isEmpty()) {
      clear();
    }
    return problems.stream()
        .map(BackupException::of)
        .max(comparing(BackupException::isPermanent))
        .map(e -> add(e, wallMs));
  }

  public void clear() {
    problem = Optional.empty();
    count = 0;
  }

  public Optional<Problem> problem() {
    return problem;
  }
}
