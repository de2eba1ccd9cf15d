package io.dure.runtime.host;

import io.dure.base.DiskException;
import io.dure.log.segment.UncachedRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Brings records of one log from the device into the page cache on other threads, so that its event
 * loop does not wait for them. Confined to that loop.
 */
public final class DeviceLoads {
  /** If a load has no effect, as on a failing device, reads proceed without one for this long. */
  private static final int PAUSE_MS = 1_000;

  private final LoopContext context;
  private final GroupCommitLog owner;
  private List<Runnable> waiters = List.of();
  private boolean isLoading;
  private long pausedUntilMs = Long.MIN_VALUE;

  DeviceLoads(LoopContext context, GroupCommitLog owner) {
    this.context = context;
    this.owner = owner;
  }

  /**
   * Runs a consumer's read once the records from {@code offset} are in memory. The log may be
   * closing by then.
   */
  public void whenInMemory(long offset, int maxBytes, Runnable read) {
    Optional<UncachedRange> range = uncached(offset, maxBytes);
    if (range.isEmpty() || !owner.beginWork()) {
      read.run();
      return;
    }
    context.reads().submit(range.get()::load, context.loop(), endingWork(read));
  }

  /**
   * Returns whether a read can run now. Otherwise, it is to be repeated {@linkplain #afterLoad
   * after the load}, of which there is one at a time.
   *
   * @param isUrgent whether the load precedes those of clients, and does not yield to flushes
   */
  public boolean isInMemory(long offset, int maxBytes, boolean isUrgent) {
    Optional<UncachedRange> range =
        context.clock().nowMs() < pausedUntilMs ? Optional.empty() : uncached(offset, maxBytes);
    if (range.isEmpty() || !(isLoading || owner.beginWork())) {
      return true;
    }
    if (!isLoading) {
      isLoading = true;
      Runnable done = () -> onLoaded(range.get());
      if (isUrgent) {
        context.reads().submitFirst(range.get()::load, context.loop(), done);
      } else {
        context.reads().submit(range.get()::load, context.loop(), done);
      }
    }
    return false;
  }

  /** Runs a task when the load for a failed {@link #isInMemory} has ended; once for equal tasks. */
  public void afterLoad(Runnable task) {
    if (!isLoading) {
      context.loop().execute(task);
    } else if (waiters.isEmpty()) {
      waiters = new ArrayList<>(List.of(task));
    } else if (!waiters.contains(task)) {
      waiters.add(task);
    }
  }

  private void onLoaded(UncachedRange range) {
    if (!range.isLoaded()) {
      pausedUntilMs = context.clock().nowMs() + PAUSE_MS;
    }
    owner.endWork(); // may close the file
    isLoading = false;
    waiters.forEach(context.loop()::execute);
    waiters = List.of();
  }

  private Optional<UncachedRange> uncached(long offset, int maxBytes) {
    try {
      return owner.log().uncached(offset, maxBytes);
    } catch (DiskException _) {
      return Optional.empty(); // the read reports it
    }
  }

  private Runnable endingWork(Runnable then) {
    return () -> {
      owner.endWork();
      then.run();
    };
  }
}
