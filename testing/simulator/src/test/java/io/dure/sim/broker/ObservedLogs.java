package io.dure.sim.broker;

import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.log.segment.LogSlice;
import io.dure.runtime.partition.NodeProbe;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Everything that a cluster has committed. It must visit a node's logs after each of its turns. */
public final class ObservedLogs implements NodeProbe.LogVisitor {
  private final Map<PartitionId, RecordLog> logs = new HashMap<>();

  /** Returns the committed records, including those that have been deleted or compacted. */
  public RecordLog of(PartitionId partition) {
    return logs.computeIfAbsent(partition, _ -> new RecordLog());
  }

  @Override
  public void visit(PartitionId partition, PartitionLog log, long highWatermark) {
    RecordLog known = of(partition);
    long end = Math.min(highWatermark, log.endOffset());
    try {
      while (known.end() < end) {
        // A restore can commit and delete the offsets before its first record within one turn.
        known.skipTo(log.history().start());
        if (known.end() < end) {
          known.append(bytesOf(log.read(known.end(), 1 << 20, end)));
        }
      }
    } catch (DiskException _) {
      // Another replica has the records.
    }
  }

  /** Reads batches, and verifies their checksums. */
  public static ByteBuffer bytesOf(LogSlice slice) {
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    slice.file().read(slice.position(), bytes);
    for (RecordBatch batch : MemoryRecords.readableRecords(bytes.flip().duplicate()).batches()) {
      if (!batch.isValid()) {
        throw DiskException.corrupt("a batch has a wrong checksum");
      }
    }
    return bytes;
  }
}
