package io.dure.backup.core;

import io.dure.base.Check;
import io.dure.base.PartitionId;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.model.PartitionBackup;
import io.dure.rpc.BackupRequest.Range;
import java.util.Optional;

/**
 * Decides for one partition of a cut whether the point reuses the chunks of its predecessor, and
 * which chunks the leader may continue otherwise (invariants 4 and 7).
 *
 * <p>Twice per retention, the leader of a compacted partition compares the numbers of records in
 * its log and its series. If they differ, it begins another series. A value that compaction has
 * removed thus stays for at most half a retention in new points, and one more in old ones
 * (invariant 7).
 */
public final class CutRules {
  /** An odd number near 2^64 divided by the golden ratio, whose multiples are spread evenly. */
  private static final long SPREAD = 0x9E3779B97F4A7C15L;

  /**
   * @param range the offsets in the cut; empty if the topic is deleted or unavailable
   * @param previous the partition in the previous point
   * @param previousFloor its floor in that point
   * @param firstSeries the lowest series whose chunks are known to be intact and the cluster's own
   * @param isComparisonDue see {@link #isComparisonDue}
   */
  public record Readings(
      Optional<Range> range,
      Optional<PartitionBackup> previous,
      BackupFloor previousFloor,
      ChunkSeries firstSeries,
      boolean isTiered,
      boolean isComparisonDue) {}

  public sealed interface Decision {}

  /** The point has these offsets, without a request to the leader. */
  public record Reuse(PartitionBackup offsets) implements Decision {}

  /** Like {@link Reuse}, unless the leader finds that the floor's series has removed records. */
  public record Compare(PartitionBackup offsets, BackupFloor floor) implements Decision {}

  /**
   * The leader uploads the partition.
   *
   * @param compares whether it first looks for removed records in the floor's series
   */
  public record Upload(BackupFloor floor, boolean compares) implements Decision {}

  private CutRules() {}

  public static Decision decide(Readings in) {
    BackupFloor floor = in.previousFloor().atLeast(in.firstSeries());
    Decision decision =
        in.range().map(it -> ofLiveTopic(in, it, floor)).orElseGet(() -> ofHiddenTopic(in, floor));
    BackupFloor used =
        switch (decision) {
          case Reuse it -> floorOf(it.offsets()).orElse(floor);
          case Compare it -> floorOf(it.offsets()).orElse(floor);
          case Upload it -> it.floor();
        };
    Check.that(
        in.previousFloor().admits(used.series(), used.start()),
        "invariant 4: the point uses %s, which is below its predecessor's floor %s",
        used,
        in.previousFloor());
    return decision;
  }

  private static Decision ofLiveTopic(Readings in, Range range, BackupFloor floor) {
    if (range.start() == range.end()) {
      return new Reuse(new PartitionBackup(range.start(), range.end(), Optional.empty()));
    }
    // The leader of a tiered partition begins its remote range when it has uploaded for a point.
    Optional<Chunk> last =
        in.previous()
            .flatMap(PartitionBackup::last)
            .filter(_ -> !in.isTiered())
            .filter(it -> floor.admits(it.series(), range.start()));
    boolean compares =
        in.isComparisonDue()
            && range.isCompacted()
            && last.filter(it -> it.series().equals(floor.series())).isPresent();
    if (last.filter(it -> it.end() == range.end() && it.epoch() == range.lastEpoch()).isEmpty()) {
      return new Upload(floor, compares);
    }
    var offsets = new PartitionBackup(range.start(), range.end(), last);
    return compares ? new Compare(offsets, floor) : new Reuse(offsets);
  }

  /**
   * The point does not restore this topic, so it needs no leader. It keeps its floor, so that its
   * series continues when it returns.
   */
  private static Decision ofHiddenTopic(Readings in, BackupFloor floor) {
    return new Reuse(
        in.previous()
            .filter(it ->
                floorOf(it).filter(its -> floor.admits(its.series(), its.start())).isPresent())
            .orElse(new PartitionBackup(0, 0, Optional.empty())));
  }

  /**
   * Returns whether the noted range is older than the pinned log, because the leader's metadata was
   * ahead of the controller's. A restore would treat all remote records as deleted.
   *
   * @param current the range after the cut
   */
  public static boolean missesOffload(long localStart, RemoteRange noted, RemoteRange current) {
    return noted.end() < localStart && current.logStart(localStart) < localStart;
  }

  private static Optional<BackupFloor> floorOf(PartitionBackup offsets) {
    return offsets.last().map(it -> new BackupFloor(it.series(), offsets.start()));
  }

  /**
   * Returns whether a point compares a compacted partition with its series, which happens twice per
   * retention. The times follow from the partition's ID, so they are spread over the points, and no
   * restart postpones them.
   *
   * @param previousMs the time of the previous point
   */
  public static boolean isComparisonDue(
      PartitionId id, long previousMs, long wallMs, long retentionMs) {
    long periodMs = Math.max(1, retentionMs / 2);
    long hash = (id.topic().value().getLeastSignificantBits() + id.index()) * SPREAD;
    long shiftMs = Math.unsignedMultiplyHigh(hash, periodMs);
    return Math.floorDiv(previousMs + shiftMs, periodMs)
        != Math.floorDiv(wallMs + shiftMs, periodMs);
  }
}
