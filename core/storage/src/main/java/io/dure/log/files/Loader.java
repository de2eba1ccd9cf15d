package io.dure.log.files;

import io.dure.base.DiskException;
import io.dure.base.Identity;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides where the {@link Load}s of one log run. A read has the same result and the same errors in
 * both cases. Confined to the log's event loop.
 *
 * <p>The outcome of a read that waits is {@code Loading}, a case of a sealed type that no caller
 * can mistake for a failure or for the end of the log. Only truncating and repairing a log run
 * their loads on the event loop, as they do their flushes.
 */
public final class Loader {
  private record Failure(Object key, DiskException cause) {}

  private boolean defers;
  private Optional<Failure> failure = Optional.empty();

  /**
   * Runs a read that throws {@link LoadNeeded} instead of waiting. It must change nothing before
   * that.
   */
  public <T> T deferring(Supplier<T> read) {
    return with(true, read);
  }

  /** Runs a step whose loads block the calling thread, as they do by default. */
  public <T> T waiting(Supplier<T> step) {
    return with(false, step);
  }

  public boolean isDeferring() {
    return defers;
  }

  private <T> T with(boolean deferring, Supplier<T> step) {
    boolean before = defers;
    defers = deferring;
    try {
      return step.get();
    } finally {
      defers = before;
    }
  }

  /** Runs a load, or ends a {@linkplain #deferring deferring} read. */
  public void require(Load load) {
    if (!defers) {
      run(load);
      return;
    }
    Optional<Failure> known = failure.filter(it -> it.key().equals(load.key()));
    if (known.isPresent()) {
      failure = Optional.empty();
      throw known.get().cause();
    }
    throw new LoadNeeded(load);
  }

  /** Runs a load on the calling thread. */
  public static void run(Load load) {
    boolean isFinished = false;
    while (!isFinished) {
      isFinished = load.step();
    }
    load.complete();
    load.release();
  }

  /** Keeps the failure of a deferred load for the next read that needs it. */
  public void onFailure(Load load, DiskException cause) {
    failure = Optional.of(new Failure(load.key(), cause));
  }

  /** Forgets a failure that no read has asked for. */
  public void forget(DiskException cause) {
    failure = failure.filter(it -> !Identity.same(it.cause(), cause));
  }
}
