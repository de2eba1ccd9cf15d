package io.dure.log;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.Identity;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The committed records of a leader's log as of one moment, for a reader on another thread. A
 * <em>pinned</em> view keeps the files open that retention or compaction removes afterward, so
 * neither has to wait for the reader. Any other view is valid only within the current task.
 * Confined to the log's event loop.
 */
public final class LogView {
  /**
   * A part of a segment file.
   *
   * @param position the start of a batch
   * @param limit the position after the last batch of the segment
   * @param end the offset after that batch
   */
  public record Extent(DiskFile file, int position, int limit, long end) {}

  private record Removed(long base, Extent extent) {
    long end() {
      return extent.end();
    }
  }

  private final LogState logState;
  private final long start;
  private final EpochHistory history;
  private final long purgedEnd;

  /** In the order of their removal, so the first that has an offset is the original. */
  private final List<Removed> removed = new ArrayList<>(0);

  /** The offset below which files may have been released. At most {@link #neededFrom}. */
  private long keptFrom;

  private long neededFrom;
  private long neededEnd = Long.MAX_VALUE;

  LogView(LogState logState, long purgedEnd) {
    this.logState = logState;
    this.start = logState.visibleStart();
    this.history = logState.history();
    this.purgedEnd = purgedEnd;
    this.keptFrom = history.start();
    this.neededFrom = history.start();
  }

  /** Returns the first visible offset. */
  public long start() {
    return start;
  }

  /** Returns the base offset of the batch that contains {@link #start}. */
  public long batchStart() {
    return history.start();
  }

  /**
   * Returns the current size of the segments that have no offset below the start. Replicas roll
   * independently, so the first segment may also hold records that are in tiered storage.
   */
  public long wholeSegmentBytes() {
    return logState.segments.stream()
        .filter(it -> it.base() >= start)
        .mapToLong(Segment::sizeBytes)
        .sum();
  }

  /** Returns the epochs up to {@code end}, given that all later appends were in {@code epoch}. */
  public EpochHistory history(int epoch, long end) {
    return end > history.end() ? history.append(epoch, end) : history.truncateTo(end);
  }

  /** See {@link PurgeGuard#purgedEnd}. */
  public long purgedEnd() {
    return purgedEnd;
  }

  /** Returns whether the log has offsets that have been compacted. */
  public boolean hasCompactedOffsets() {
    return Math.max(logState.cleanedEnd(), purgedEnd) > start;
  }

  /** Pins this view instead of the log's previous one. */
  public void pin() {
    logState.pinned = Optional.of(this);
  }

  public boolean isPinned() {
    return logState.pinned.filter(it -> Identity.same(it, this)).isPresent();
  }

  public void unpin() {
    logState.pinned = logState.pinned.filter(it -> !Identity.same(it, this));
  }

  /**
   * Returns the parts of files with the offsets from {@code from}, up to {@code end} or at least
   * {@code maxBytes}. The view no longer keeps removed files outside this range, so a reader can
   * return to an earlier offset only if the log has removed none.
   *
   * @param usesIndex whether the first part may start at an unverified index entry
   * @return empty if {@code from} is no longer kept
   */
  public List<Extent> extents(long from, long end, long maxBytes, boolean usesIndex) {
    if (from < keptFrom) {
      return List.of();
    }
    neededFrom = from;
    neededEnd = end;
    if (removed.removeIf(it -> !isNeeded(it.base(), it.end()))) {
      keptFrom = from;
    }
    List<Extent> extents = new ArrayList<>();
    long bytes = 0;
    for (long next = from; next < end && bytes < maxBytes; ) {
      Optional<Removed> kept = removedAt(next);
      if (kept.isPresent()) {
        extents.add(kept.get().extent());
        next = kept.get().end();
      } else {
        int index = logState.indexOf(next);
        Segment segment = logState.segments.get(index);
        int position = usesIndex && next > segment.base() ? positionBefore(segment, next) : 0;
        extents.add(
            new Extent(segment.file(), position, segment.sizeBytes(), logState.endOf(index)));
        next = logState.endOf(index);
      }
      bytes += extents.getLast().limit() - extents.getLast().position();
    }
    return extents;
  }

  private int positionBefore(Segment segment, long offset) {
    return logState
        .readWithIndexRetry(() -> segment.startBefore(offset, logState.settings()))
        .position();
  }

  /** Returns the whole segment that has an offset which the view still keeps. */
  public Extent segmentAt(long offset) {
    return removedAt(offset)
        .map(Removed::extent)
        .orElseGet(() -> {
          int index = logState.indexOf(offset);
          Segment segment = logState.segments.get(index);
          return new Extent(segment.file(), 0, segment.sizeBytes(), logState.endOf(index));
        });
  }

  private boolean isNeeded(long base, long end) {
    return end > neededFrom && base < neededEnd;
  }

  private Optional<Removed> removedAt(long offset) {
    return removed.stream().filter(it -> it.base() <= offset && offset < it.end()).findFirst();
  }

  /** Called before the segments from {@code first} to {@code end} (exclusive) leave the log. */
  void onRemoving(int first, int end) {
    keptFrom = neededFrom;
    for (int i = first; i < end; i++) {
      Segment segment = logState.segments.get(i);
      long segmentEnd = logState.endOf(i);
      if (isNeeded(segment.base(), segmentEnd)
          && removedAt(Math.max(segment.base(), neededFrom)).isEmpty()) {
        if (!logState.disk.canOpenFiles()) {
          unpin(); // the remaining file descriptors are for the clients
          return;
        }
        try {
          removed.add(
              new Removed(
                  segment.base(), new Extent(segment.file(), 0, segment.sizeBytes(), segmentEnd)));
        } catch (DiskException e) {
          unpin(); // the reader starts again, and the log is unaffected
        }
      }
    }
  }

  public boolean keepsFiles() {
    return !removed.isEmpty();
  }

  boolean keeps(DiskFile file) {
    return removed.stream().anyMatch(it -> Identity.same(it.extent().file(), file));
  }
}
