package io.dure.runtime.host;

import io.dure.base.DiskException;
import io.dure.log.Damage;
import io.dure.log.SegmentScrub;
import java.util.Optional;

/**
 * Reads a piece of a segment again, up to the first damage. It runs where it may wait for the disk,
 * and the event loop reads the result afterwards.
 */
public final class ScrubTask implements Runnable {
  /** The first scrub begins so long after the start of a process, which has more urgent work. */
  public static final long FIRST_AFTER_MS = 10_000;

  private final SegmentScrub segment;
  private final long bytes;
  private Optional<Damage> damage = Optional.empty();
  private Optional<DiskException> failure = Optional.empty();

  /**
   * @param bytes about how many bytes to read
   */
  public ScrubTask(SegmentScrub segment, long bytes) {
    this.segment = segment;
    this.bytes = bytes;
  }

  @Override
  public void run() {
    long before = segment.readBytes();
    try {
      do {
        damage = segment.work();
      } while (damage.isEmpty() && !segment.isDone() && segment.readBytes() - before < bytes);
      if (segment.isDone()) {
        segment.close();
      }
    } catch (DiskException e) {
      failure = Optional.of(e);
      segment.close();
    }
  }

  public Optional<Damage> damage() {
    return damage;
  }

  /** Why the segment cannot be read now. */
  public Optional<DiskException> failure() {
    return failure;
  }
}
