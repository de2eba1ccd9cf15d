package io.dure.backup.core;

import io.dure.base.PartitionId;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.BackupFloor;
import io.dure.model.ChunkSeries;
import io.dure.model.PartitionBackup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The chunks that a restore point needs.
 *
 * @param previousMs the time of the point whose floors this one respects, or -1
 * @param nextSeries the lowest number of a series that begins after this point
 */
public record PointNeeds(
    long timeMs,
    long previousMs,
    long nextSeries,
    Map<PartitionId, PartitionBackup> partitions,
    Map<PartitionId, RemoteRange> ranges) {

  /** Returns the floor. A partition without chunks in this point needs a later series. */
  public BackupFloor floorOf(PartitionId id) {
    BackupFloor local =
        localOf(id)
            .map(it -> new BackupFloor(it.last().series(), it.from()))
            .orElse(new BackupFloor(new ChunkSeries(nextSeries, 0), 0));
    return rangeOf(id).floor().map(local::min).orElse(local);
  }

  /**
   * Returns the floor for the next point, in which the partition's log starts at this offset. A log
   * whose start has moved back begins a new series, so a sweep can remove the offsets below this
   * point's start from all of its series, and not only from the lowest.
   */
  public BackupFloor floorForNext(PartitionId id, long start) {
    List<Span> spans = spansOf(id);
    if (spans.isEmpty() || spans.stream().anyMatch(it -> it.from() <= start)) {
      return floorOf(id);
    }
    long later = spans.stream().mapToLong(it -> it.last().series().number() + 1).max().orElse(0);
    return floorOf(id).atLeast(new ChunkSeries(Math.max(nextSeries, later), 0));
  }

  /** Returns the spans of both tiers, wherever they are. */
  List<Span> spansOf(PartitionId id) {
    return Stream.concat(rangeOf(id).spans().stream(), localOf(id).stream()).toList();
  }

  public RemoteRange rangeOf(PartitionId id) {
    return ranges.getOrDefault(id, RemoteRange.NONE);
  }

  /** Returns the offsets that were on the disks, as a span in the point's own backup. */
  public Optional<Span> localOf(PartitionId id) {
    return Optional.ofNullable(partitions.get(id))
        .flatMap(it -> it.last().map(last -> Span.of("", last, it.start(), it.end(), 0, -1)));
  }

  /** Returns the spans of both tiers that a restore finds in the point's own backup. */
  public List<Span> ownSpansOf(PartitionId id) {
    List<Span> remote =
        Optional.ofNullable(partitions.get(id))
            .map(it -> rangeOf(id).below(it.start()))
            .orElse(List.of());
    return Stream.concat(remote.stream(), localOf(id).stream())
        .filter(it -> it.isCompleteAt("") && it.from() < it.end())
        .toList();
  }
}
