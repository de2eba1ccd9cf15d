package io.dure.runtime.metadata;

import io.dure.base.DiskException;
import io.dure.config.StorageKeys;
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
 * Rereads the metadata log shortly after startup and then periodically to detect corruption. A
 * corrupt range need not be fetched from other nodes, because a snapshot of the in-memory image can
 * replace it. Accessed only from the metadata loop.
 */
final class MetadataScrubber {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataScrubber.class);
  private static final long RETRY_MS = 1_000;
  private static final long TURN_BYTES = 4L << 20;

  /** Replaces the log below {@code end} (exclusive) with a snapshot. */
  interface Replacement {
    void replaceBefore(long end);
  }

  private final LoopContext context;
  private final GroupCommitLog groupCommitLog;
  private final PartitionLog log;
  private final LongSupplier committed;
  private final Replacement replacement;
  private final long intervalMs;
  private long nextMs;
  private boolean repeatSoon;

  /** The error from a failed read for a follower. Cleared when a subsequent scrub completes. */
  private Optional<DiskException> failedRead = Optional.empty();

  /**
   * Creates the scrubber.
   *
   * @param committed returns the end offset (exclusive) that the image covers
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
    this.intervalMs = context.settings().get(StorageKeys.SCRUB_INTERVAL_MS);
    this.nextMs = context.clock().nowMs() + Math.min(ScrubTask.INITIAL_DELAY_MS, intervalMs);
  }

  /**
   * Starts a scrub on the next tick, even if periodic scrubs are disabled, because a follower needs
   * records that are corrupt.
   */
  void onCorruptRead(DiskException failure) {
    if (nextMs != Long.MAX_VALUE) {
      failedRead = Optional.of(failure);
      nextMs = context.clock().nowMs();
    }
  }

  void onTick(long nowMs) {
    if ((intervalMs > 0 || failedRead.isPresent()) && nowMs >= nextMs && groupCommitLog.isIdle()) {
      log.releaseIdleResources(); // advances the recovery point, which bounds the scrub, to the
      // log end
      nextMs = Long.MAX_VALUE;
      segmentAt(log.history().start());
    }
  }

  private void segmentAt(long offset) {
    log.repair()
        .scrub(offset)
        .ifPresentOrElse(this::read, () -> nextMs = context.clock().nowMs() + intervalMs);
  }

  private void read(SegmentScrub segment) {
    var reading = new ScrubTask(segment, TURN_BYTES);
    context
        .backgroundTasks()
        .submit(
            reading,
            context.loop(),
            () -> {
              reading.damage().ifPresent(this::onDamage);
              if (!segment.isDone()) {
                read(segment);
              } else if (segment.isLast()) {
                // The snapshot has moved the log start offset into a corrupt range. The next pass
                // fills the rest of that range, because readers scan across it.
                nextMs =
                    context.clock().nowMs()
                        + (repeatSoon ? Math.min(RETRY_MS, intervalMs) : intervalMs);
                repeatSoon = false;
                failedRead = Optional.empty();
              } else {
                segmentAt(Math.max(segment.end(), log.history().start()));
              }
            });
  }

  private void onDamage(Damage damage) {
    if (damage.end() > committed.getAsLong()) {
      // No snapshot can replace these records, so this leader can never commit them.
      failedRead.ifPresent(
          why -> context.fatal().stop("the metadata log failed: " + why.getMessage(), why));
      return;
    }
    log.repair().recordDamage(damage);
    if (!log.repair().damages().contains(damage)) {
      return;
    }
    if (log.repair().neededFrom(damage) == damage.end()) {
      log.repair()
          .prepareRepair(damage, ByteBuffer.allocate(0))
          .ifPresent(work ->
              context
                  .flushes()
                  .submit(work, context.loop(), () -> log.repair().markRepaired(damage)));
    } else {
      repeatSoon = true;
      LOG.error(
          "the metadata log is corrupt from offset {} to {}: {}; replacing the range with a"
              + " snapshot",
          damage.from(),
          damage.end(),
          damage.flaw());
      replacement.replaceBefore(damage.end());
    }
  }
}
