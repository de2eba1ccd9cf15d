package io.dure.backup.core;

import io.dure.base.PartitionId;
import io.dure.metadata.MetadataRecord.RemoteRangeChanged;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.BackupFloor;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Chunks of a partition that a restored topic reads until it has its own copy. They may be below
 * the floors of earlier points, so each point repeats the loans of all that have not expired.
 *
 * @param lender the partition that has written the chunks
 * @param lastMs the time of the newest point that needs them
 */
public record Loan(PartitionId lender, BackupFloor floor, long lastMs) {
  /** Returns the floors that keep the origins of these ranges, whatever their URLs are. */
  public static Map<PartitionId, BackupFloor> floorsOf(Collection<RemoteRangeChanged> ranges) {
    Map<PartitionId, BackupFloor> floors = new LinkedHashMap<>();
    for (RemoteRangeChanged each : ranges) {
      for (Span span : each.range().spans()) {
        for (RemoteRange.Origin origin : span.origins()) {
          floors.merge(
              new PartitionId(origin.topic(), each.partition().index()),
              new BackupFloor(origin.series(), span.from()),
              BackupFloor::min);
        }
      }
    }
    return floors;
  }

  /**
   * Returns the loans of a new point.
   *
   * @param previous those of its predecessor
   * @param oldestMs the time of the oldest point in the backup
   */
  public static List<Loan> next(
      List<Loan> previous, long oldestMs, Collection<RemoteRangeChanged> ranges, long timeMs) {
    Map<PartitionId, Loan> loans = new LinkedHashMap<>();
    previous.stream().filter(it -> it.lastMs >= oldestMs).forEach(it -> loans.put(it.lender, it));
    floorsOf(ranges)
        .forEach((lender, floor) ->
            loans.merge(
                lender,
                new Loan(lender, floor, timeMs),
                (older, _) -> new Loan(lender, floor.min(older.floor), timeMs)));
    return List.copyOf(loans.values());
  }
}
