package io.dure.backup.core;

import io.dure.base.Check;
import io.dure.log.format.EpochHistory;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.util.Optional;

/**
 * Decides whether a leader continues a partition's newest series or begins another (invariants 4
 * and 7).
 *
 * <p>A leader begins a new series in these cases:
 *
 * <ul>
 *   <li>The last chunk does not match the log, after an unclean election or because retention has
 *       passed it. A restore would mix two histories, or find a gap.
 *   <li>Compaction has purged tombstones or markers after the end of the series. A restore would
 *       bring deleted keys back.
 *   <li>The series is below the partition's floor. Expiry could delete chunks that the new point
 *       needs.
 *   <li>The series is twice as large as the compacted log. The backup would grow without limit.
 *   <li>An object with records that are still on the disks is lost. Every later point would have
 *       the gap.
 *   <li>The log's start is below that of the previous point. A leader that has missed a deletion
 *       would continue a series whose first offsets the sweep removes.
 * </ul>
 *
 * <p>A log is compared with its series if it has compacted offsets, whatever its {@code
 * cleanup.policy}, because disabling compaction would otherwise keep the removed values in the
 * store.
 */
public final class SeriesRules {
  /**
   * The last chunk of a series, and what its footer says.
   *
   * @param start the lowest offset that the series has
   * @param purgedEnd the log's purged end when the series began
   * @param bytes the size of all batches of the series
   */
  public record Tip(Chunk chunk, long start, long purgedEnd, long bytes) {}

  /**
   * The leader's log.
   *
   * @param history the epochs of the records to upload
   * @param start the first visible offset
   */
  public record Log(
      int epoch, EpochHistory history, long start, long purgedEnd, RemoteRange remote) {}

  /**
   * @param tip empty if the partition has no series that could be continued
   * @param highest the highest series that may have an object
   * @param minNumber the lowest number of a new series
   * @param maxBytes the size beyond which a series is replaced
   */
  public record Readings(
      Log log,
      Optional<Tip> tip,
      ChunkSeries highest,
      BackupFloor floor,
      long minNumber,
      long maxBytes) {}

  public sealed interface Decision {}

  /** The next chunk follows the tip. */
  public record Continue() implements Decision {}

  /** The next chunk begins this series, at the start of the log. */
  public record Begin(ChunkSeries series) implements Decision {}

  /** No series can follow the highest, which another program must have stored. */
  public record Exhausted() implements Decision {}

  private SeriesRules() {}

  public static Decision decide(Readings in) {
    Optional<Tip> tip = in.tip().filter(it -> !isRestored(it, in.log()) && canContinue(it, in));
    long highest = Math.max(in.highest().number(), in.floor().series().number());
    if (tip.isEmpty() && highest == Long.MAX_VALUE) {
      return new Exhausted();
    }
    ChunkSeries series =
        tip.map(it -> it.chunk().series())
            .orElseGet(
                () -> new ChunkSeries(Math.max(in.minNumber(), highest + 1), in.log().epoch()));
    Check.that(
        in.floor().admits(series, in.log().start()),
        "invariant 4: %s is below the floor %s",
        series,
        in.floor());
    return tip.isPresent() ? new Continue() : new Begin(series);
  }

  /** Returns whether the series and the log's later records form the log, as a restore needs it. */
  private static boolean canContinue(Tip tip, Readings in) {
    Chunk chunk = tip.chunk();
    Log log = in.log();
    // This fails as well if retention has left a gap.
    boolean isSameHistory = log.history().epochAt(chunk.end() - 1) == chunk.epoch();
    boolean hasStart = tip.start() <= log.start();
    // A chunk that lacks a purged tombstone or marker must not follow one with the earlier records.
    boolean hasTombstones =
        chunk.end() >= Math.max(tip.purgedEnd(), log.purgedEnd())
            || (chunk.series().epoch() == log.epoch() && tip.purgedEnd() == log.purgedEnd());
    return (isSameHistory || isOffloaded(chunk, log))
        && hasStart
        && hasTombstones
        && tip.bytes() <= in.maxBytes()
        && in.floor().admits(chunk.series(), log.start());
  }

  /**
   * Returns whether a compacted chunk must begin a new series. A point could read it instead of a
   * missing chunk that an earlier leader has uploaded, and lack the value that a key had.
   *
   * @param earlierEnd the offset up to which an earlier leader may have uploaded the series
   */
  public static boolean mayReplaceFullerChunk(long from, long end, long records, long earlierEnd) {
    return from < earlierEnd && records < end - from;
  }

  /** The copies of borrowed chunks have the leader epochs of another partition. */
  private static boolean isRestored(Tip tip, Log log) {
    return log.remote().spans().stream()
        .anyMatch(it -> it.isRestored() && it.last().series().equals(tip.chunk().series()));
  }

  /** Chunks are compared by their ends, because merging replaces a chunk with a larger one. */
  private static boolean isOffloaded(Chunk chunk, Log log) {
    if (chunk.end() != log.start() || chunk.end() != log.remote().end()) {
      return false;
    }
    Chunk last = log.remote().spans().getLast().last();
    return last.series().equals(chunk.series())
        && last.end() == chunk.end()
        && last.epoch() == chunk.epoch();
  }

  /**
   * Returns whether a series may have records that its log, which lacks some offsets, no longer
   * has. Sizes would not show this, because compaction also enlarges batches.
   *
   * @param inSeries the number of records in the series; empty if release 0.2.0 has written to it
   * @param inLog the number of records in the log, up to the end of the series
   * @param mayBeOfAnotherReplica whether another replica may have begun the series. Replicas
   *     compact independently, so their logs can have equal numbers of different records
   */
  public static boolean hasRemovedRecords(
      Optional<Long> inSeries, long inLog, boolean mayBeOfAnotherReplica) {
    return mayBeOfAnotherReplica || inSeries.map(it -> it != inLog).orElse(true);
  }

  /** Returns the floor that admits only the series after its own. */
  public static BackupFloor after(BackupFloor floor) {
    return floor.atLeast(new ChunkSeries(floor.series().number() + 1, 0));
  }
}
