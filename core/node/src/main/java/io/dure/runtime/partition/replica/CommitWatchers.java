package io.dure.runtime.partition.replica;

import io.dure.runtime.loop.Loop;
import java.util.ArrayList;
import java.util.concurrent.Executor;

/**
 * The fetches and other callers waiting for further commits on one partition. Accessed only from
 * the partition's event loop.
 */
public final class CommitWatchers {
  /**
   * The maximum number of watchers per partition. Beyond it the oldest watcher gets a spurious
   * wakeup.
   */
  private static final int MAX = 10_000;

  /** One waiting caller. It is woken at most once and then removed. */
  public static final class Entry {
    private final long offset;
    private final boolean stable;
    private final Executor caller;
    private final Runnable wake;

    /**
     * Creates a watcher.
     *
     * @param stable whether it waits for the last stable offset, rather than the high watermark, to
     *     pass {@code offset}
     */
    public Entry(long offset, boolean stable, Executor caller, Runnable wake) {
      this.offset = offset;
      this.stable = stable;
      this.caller = caller;
      this.wake = wake;
    }

    public long offset() {
      return offset;
    }

    public boolean isDue(long highWatermark, long lastStable) {
      return offset < (stable ? lastStable : highWatermark);
    }

    public void wake() {
      if (caller instanceof Loop loop) {
        loop.run(wake);
      } else {
        caller.execute(wake);
      }
    }
  }

  private ArrayList<Entry> entries = new ArrayList<>(0);

  public void add(Entry entry) {
    if (entries.size() >= MAX) {
      entries.removeFirst().wake();
    }
    entries.add(entry);
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  public void remove(Entry entry) {
    entries.remove(entry);
  }

  void committed(long highWatermark, long lastStable) {
    if (entries.isEmpty()) {
      return;
    }
    ArrayList<Entry> before = entries;
    entries = new ArrayList<>(before.size());
    for (Entry entry : before) {
      if (entry.isDue(highWatermark, lastStable)) {
        entry.wake();
      } else {
        entries.add(entry);
      }
    }
  }

  public void wakeAll() {
    ArrayList<Entry> before = entries;
    entries = new ArrayList<>(0);
    before.forEach(Entry::wake);
  }
}
