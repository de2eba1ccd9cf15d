package io.dure.log.segment;

import io.dure.base.DiskFile;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Open files that are no longer used by any segment, usually because of deletion, truncation or
 * compaction. They stay open briefly for readers that hold a slice and are then closed, which frees
 * their disk space. A slower reader loses its connection, and its next request reads the current
 * contents of the log. Confined to the log's event loop.
 */
public final class DeletedFiles {
  /**
   * The time in milliseconds that a file stays open. It exceeds the time a response waits in a
   * connection's queue, unless the client has stopped reading.
   */
  static final long HELD_MS = 10_000;

  private final List<DiskFile> fresh = new ArrayList<>(0);
  private final List<Held> held = new ArrayList<>(0);

  private record Held(DiskFile file, long untilMs) {}

  public void add(DiskFile file) {
    fresh.add(file);
  }

  /**
   * Removes the files whose delay has elapsed, unless they are pinned, and returns them for the
   * caller to close. The delay starts at the first call after a file was added.
   */
  public List<DiskFile> takeExpired(long nowMs, Predicate<DiskFile> isPinned) {
    List<DiskFile> expired = new ArrayList<>(0);
    held.removeIf(each -> {
      boolean over = nowMs >= each.untilMs() && !isPinned.test(each.file());
      if (over) {
        expired.add(each.file());
      }
      return over;
    });
    fresh.forEach(file -> held.add(new Held(file, nowMs + HELD_MS)));
    fresh.clear();
    return expired;
  }

  /** Returns whether a file that is not pinned waits to be closed. */
  public boolean isDelaying(Predicate<DiskFile> isPinned) {
    return !Stream.concat(fresh.stream(), held.stream().map(Held::file)).allMatch(isPinned);
  }

  public boolean isEmpty() {
    return fresh.isEmpty() && held.isEmpty();
  }

  /** Closes all files when the log is closed. */
  public void closeAll(Consumer<DiskFile> close) {
    fresh.forEach(close);
    held.forEach(each -> close.accept(each.file()));
    fresh.clear();
    held.clear();
  }
}
