package io.dure.runtime.metadata;

import io.dure.base.DiskException;
import io.dure.log.Damage;
import io.dure.log.PartitionLog;
import io.dure.log.SegmentScrub;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.ScrubTask;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the metadata log again, soon after the start and then periodically, to find damage. A
 * damaged range need not be copied from other nodes, because a snapshot of the image in memory can
 * replace it. Accessed only from the metadata loop.
 */
final class MetadataScrubber {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataScrubber.class);
  private static final long AGAIN_MS = 1_000;
  private static final long TURN_BYTES = 4L << 20;

  /** Replaces the log before {@code end} (exclusive) by a snapshot. */
  interface Replacement {
    void replaceBefore(long end);
  }

  private final LoopContext context;
  private final GroupCommitLog groupCommitLog;
  private final PartitionLog log;
  private final LongSupplier committed;
  private final Replacement replacement;
  private final long everyMs;
  private long nextMs;
  private boolean repeatSoon;

  /** The error of a read for a follower, until a scrub has ended after it. */
  private Optional<DiskException> failedRead = Optional.empty();

  /**
   * @param committed returns the end (exclusive) of the log that the image covers
   */
  MetadataScrubber(
      LoopContext context,
      GroupCommitLog groupCommitLog,
      LongSupplier committed,
      Replacement replacement) {
    this.context = context;
    this.groupCommitLog = groupCommitLog;
    this.log = groupCommitLog.log();
    this.committed = committed;
    this.replacement = replacement;
    this.everyMs = context.settings().scrubEveryMs();
    this.nextMs = context.clock().nowMs() + Math.min(ScrubTask.FIRST_AFTER_MS, everyMs);
  }

  /**
   * Starts a scrub with the next tick, even if periodic scrubs are disabled, because a follower
   * needs records that are corrupt.
   */
  void onCorruptRead(DiskException failure) {
    if (nextMs != Long.MAX_VALUE) {
      failedRead = Optional.of(failure);
      nextMs = context.clock().nowMs();
    }
  }

  void onTick(long nowMs) {
    if ((everyMs > 0 || failedRead.isPresent()) && nowMs >= nextMs && groupCommitLog.isIdle()) {
      log.releaseIdleResources(); // moves the recovery point, up to which the log is read, to its
      // end
      nextMs = Long.MAX_VALUE;
      segmentAt(log.history().start());
    }
  }

  private void segmentAt(long offset) {
    log.repair()
        .scrub(offset)
        .ifPresentOrElse(this::read, () -> nextMs = context.clock().nowMs() + everyMs);
  }

  private void read(SegmentScrub segment) {
    var reading = new ScrubTask(segment, TURN_BYTES);
    context
        .backgroundTasks()
        .submit(
            reading,
            context.loop(),
            () -> {
              reading.damage().ifPresent(this::found);
              if (!segment.isDone()) {
                read(segment);
              } else if (segment.isLast()) {
                // The snapshot has moved the log's start into a damaged range. The next round fills
                // the rest of that range, because readers pass over it.
                nextMs =
                    context.clock().nowMs() + (repeatSoon ? Math.min(AGAIN_MS, everyMs) : everyMs);
                repeatSoon = false;
                failedRead = Optional.empty();
              } else {
                segmentAt(Math.max(segment.end(), log.history().start()));
              }
            });
  }

  private void found(Damage damage) {
    if (damage.end() > committed.getAsLong()) {
      // No snapshot can replace these records, so this leader can never commit them.
      failedRead.ifPresent(
          why -> context.fatal().stop("the metadata log failed: " + why.getMessage(), why));
      return;
    }
    if (!log.repair().noteDamage(damage)) {
      return;
    }
    if (log.repair().neededFrom(damage) == damage.end()) {
      log.repair()
          .mending(damage, ByteBuffer.allocate(0))
          .ifPresent(work ->
              context.flushes().submit(work, context.loop(), () -> log.repair().mended(damage)));
    } else {
      repeatSoon = true;
      LOG.error(
          "the metadata log is damaged from offset {} to {}: {}; a snapshot takes its place",
          damage.from(),
          damage.end(),
          damage.flaw());
      replacement.replaceBefore(damage.end());
    }
  }
}
