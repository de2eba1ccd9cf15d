package io.dure.runtime.host;

import io.dure.base.DiskException;
import io.dure.log.files.Load;
import io.dure.log.files.LoadNeeded;
import io.dure.log.files.Loader;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.loop.ReadLane;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the reads of one log so that its event loop does not wait for the device. A read that needs
 * a {@link Load} ends, and is repeated after another thread has run the load. Readers that need the
 * same load share it, so there are no more loads than readers. Confined to that loop.
 *
 * <p>A load's result is ignored if the segment has changed in the meantime. A walk of a segment
 * proceeds in steps of 4 MiB, between which other readers have their turn.
 */
public final class DeviceLoads {
  private static final Logger LOG = LoggerFactory.getLogger(DeviceLoads.class);

  /** A failed load is reported for this long. */
  private static final int FAILURE_MS = 1_000;

  private final LoopContext context;
  private final GroupCommitLog owner;
  private final Loader loader;

  /** The tasks that wait for each running load, by its key. */
  private final Map<Object, Set<Runnable>> running = new HashMap<>(0);

  private Optional<Object> lastNeeded = Optional.empty();

  DeviceLoads(LoopContext context, GroupCommitLog owner) {
    this.context = context;
    this.owner = owner;
    this.loader = owner.log().files().loader();
  }

  /** Runs a read, or returns empty if it is to be repeated {@linkplain #afterLoad after a load}. */
  public <T> Optional<T> attempt(Supplier<T> read) {
    return attempt(false, read);
  }

  /** Like {@link #attempt(Supplier)}, for one of the reads of a request. */
  public <T> Optional<T> attempt(ReadLane lane, Supplier<T> read) {
    return attempt(false, () -> lane, read);
  }

  /**
   * Like {@link #attempt(Supplier)}.
   *
   * @param isUrgent whether the load precedes those of clients
   */
  public <T> Optional<T> attempt(boolean isUrgent, Supplier<T> read) {
    return attempt(isUrgent, ReadLane::new, read);
  }

  private <T> Optional<T> attempt(boolean isUrgent, Supplier<ReadLane> lane, Supplier<T> read) {
    try {
      return Optional.of(loader.deferring(read));
    } catch (LoadNeeded needed) {
      Object key = needed.load().key();
      if (!running.containsKey(key)) {
        if (!owner.beginWork()) {
          return Optional.of(loader.waiting(read));
        }
        running.put(key, new LinkedHashSet<>(2));
        needed.load().repairs().ifPresent(it -> LOG.info("rebuilding {}", it));
        new Run(needed.load(), isUrgent, lane.get()).submit();
      }
      lastNeeded = Optional.of(key);
      return Optional.empty();
    }
  }

  /**
   * Returns whether the records from {@code offset} can be read now, outside an {@link #attempt}.
   */
  public boolean isInMemory(long offset, int maxBytes, boolean isUrgent) {
    return isInMemory(offset, maxBytes, isUrgent, ReadLane::new);
  }

  /** Like {@link #isInMemory(long, int, boolean)}, for one of the reads of a request. */
  public boolean isInMemory(long offset, int maxBytes, ReadLane lane) {
    return isInMemory(offset, maxBytes, false, () -> lane);
  }

  private boolean isInMemory(long offset, int maxBytes, boolean isUrgent, Supplier<ReadLane> lane) {
    try {
      return attempt(
              isUrgent,
              lane,
              () -> {
                owner.log().prepareRead(offset, maxBytes);
                return true;
              })
          .isPresent();
    } catch (DiskException _) {
      return true; // the read reports it
    }
  }

  /**
   * Runs a task when the load of the last unsuccessful attempt has ended; once for equal tasks. The
   * log may be closed by then.
   */
  public void afterLoad(Runnable task) {
    lastNeeded
        .map(running::get)
        .ifPresentOrElse(waiters -> waiters.add(task), () -> context.loop().execute(task));
  }

  boolean isIdle() {
    return running.isEmpty();
  }

  /** Queues each step of a load behind the work of other readers. */
  private final class Run {
    private final Load load;
    private final boolean isUrgent;
    private final ReadLane lane;
    private boolean isFinished;
    private Optional<DiskException> failure = Optional.empty();

    Run(Load load, boolean isUrgent, ReadLane lane) {
      this.load = load;
      this.isUrgent = isUrgent;
      this.lane = lane;
    }

    void submit() {
      FlushQueue threads = load.isLong() ? context.backgroundTasks() : context.reads();
      Runnable step = () -> catching(() -> isFinished = load.step());
      if (isUrgent || load.isBrief()) {
        threads.submitFirst(step, context.loop(), this::onStep);
      } else {
        lane.submit(threads, step, context.loop(), () -> context.loop().runPaced(this::onStep));
      }
    }

    private void catching(Runnable work) {
      try {
        work.run();
      } catch (DiskException e) {
        failure = Optional.of(e);
      }
    }

    private void onStep() {
      if (failure.isEmpty() && !owner.isClosing()) {
        if (!isFinished) {
          submit();
          return;
        }
        catching(load::complete);
      }
      failure.ifPresent(cause -> {
        loader.onFailure(load, cause);
        context.loop().schedule(FAILURE_MS, () -> loader.forget(cause));
      });
      Set<Runnable> waiters = Objects.requireNonNull(running.remove(load.key()));
      lastNeeded = lastNeeded.filter(running::containsKey);
      owner.endWork(); // may close the log
      waiters.forEach(Runnable::run); // now, because the next load could displace the result
      load.release();
    }
  }
}
