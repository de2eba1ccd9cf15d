package io.dure.model;

import java.util.Optional;

/**
 * A partition as of a restore point.
 *
 * @param start the log start offset
 * @param end the high watermark
 * @param last the chunk that ends at {@code end}; empty if the partition has no records
 */
public record PartitionBackup(long start, long end, Optional<Chunk> last) {
  /** Offsets of one tier, in the backup at {@code url}. Their last chunk may end later. */
  public record Part(String url, PartitionBackup offsets) {}

  public boolean isWellFormed() {
    return 0 <= start && start <= end && end == last.map(Chunk::end).orElse(start);
  }
}
