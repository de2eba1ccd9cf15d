package io.dure.admin;

import io.dure.admin.Position.Resolved;
import java.util.List;

/**
 * The records that a change removes. The counts are differences of offsets, so they include
 * transaction markers and compacted records.
 *
 * @param stored the records of the partitions that could be examined
 * @param deleted those that are deleted, or that retention deletes together with their segments
 * @param compacted the others that compaction starts to reduce to the last one of each key
 * @param unknownPartitions the partitions that could not be examined
 */
public record RecordLoss(long stored, long deleted, long compacted, long unknownPartitions) {
  public static final RecordLoss NONE = new RecordLoss(0, 0, 0, 0);
  public static final RecordLoss UNKNOWN_PARTITION = new RecordLoss(0, 0, 0, 1);

  /** Returns the loss of a truncation to the given offsets. */
  public static <P> RecordLoss ofTruncation(List<Resolved<P>> offsets) {
    return offsets.stream()
        .map(it -> new RecordLoss(it.end() - it.start(), it.preceding(), 0, 0))
        .reduce(NONE, RecordLoss::plus);
  }

  public RecordLoss plus(RecordLoss other) {
    return new RecordLoss(
        stored + other.stored,
        deleted + other.deleted,
        compacted + other.compacted,
        unknownPartitions + other.unknownPartitions);
  }

  /** Returns whether records may be lost. */
  public boolean isPossible() {
    return deleted > 0 || compacted > 0 || unknownPartitions > 0;
  }
}
