package io.dure.broker.coordinator;

import io.dure.base.PartitionId;
import io.dure.codec.MalformedData;
import io.dure.log.format.LogRecord;
import io.dure.log.format.RecordWalk;
import io.dure.memory.MemoryBudget;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays a chunk of a coordinator's log, skipping records that were not written by a coordinator.
 */
final class ChunkReplay implements RecordWalk.Reader {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkReplay.class);

  /** An upper bound of the heap that a replayed record adds, for each of its bytes. */
  private static final int HEAP_PER_STORED_BYTE = 16;

  private final PartitionId partition;
  private final CoordinatorCore<?, ?> core;
  private final MemoryBudget memory;
  private final long from;
  private long neededBytes;

  ChunkReplay(PartitionId partition, CoordinatorCore<?, ?> core, MemoryBudget memory, long from) {
    this.partition = partition;
    this.core = core;
    this.memory = memory;
    this.from = from;
  }

  /** Returns 0 if the whole chunk was replayed, and otherwise the memory needed to continue. */
  long run(ByteBuffer chunk) {
    RecordWalk.replay(chunk, from, this);
    return neededBytes;
  }

  @Override
  public boolean record(LogRecord record) {
    if (record.isAbridged()) {
      return unreadable(record.offset(), record.offset() + 1);
    }
    long bytes = (long) HEAP_PER_STORED_BYTE * record.contentBytes();
    if (!memory.canLoad(bytes)) {
      neededBytes = memory.usedBytes() + bytes;
      return false;
    }
    try {
      if (record.offset() >= from) {
        core.replay(record);
      }
    } catch (MalformedData e) {
      LOG.warn(
          "the coordinator for {} is skipping the malformed record at offset {}: {}",
          partition,
          record.offset(),
          e.getMessage());
    }
    return true;
  }

  @Override
  public boolean unreadable(long first, long end) {
    LOG.warn(
        "the coordinator for {} is skipping offsets {} to {} (exclusive) because the"
            + " records cannot be decoded",
        partition,
        first,
        end);
    return true;
  }
}
