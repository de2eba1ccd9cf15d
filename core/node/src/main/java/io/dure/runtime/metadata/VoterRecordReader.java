package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.LogRecord;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.format.MetadataCodec;
import io.dure.quorum.VoterSets;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Reads the voter sets from the records of the metadata log. Stateless. */
final class VoterRecordReader {
  private static final int READ_BYTES = 1 << 20;

  private VoterRecordReader() {}

  /**
   * Returns the voter sets on this disk, committed or not: the set in the newest snapshot (or the
   * founding voters), followed by the sets in the log. Passes all batches read to {@code spans}.
   */
  static VoterSets recovered(
      List<NodeId> founders, ClusterImage snapshot, PartitionLog log, Consumer<BatchSpan> spans) {
    var voters = new VoterSets(named(snapshot, founders), snapshot.endOffset());
    long at = Math.max(log.startOffset(), snapshot.endOffset());
    while (at < log.endOffset()) {
      BatchSpan span = log.readSpan(at, READ_BYTES, log.endOffset());
      in(span).forEach(voters::appended);
      spans.accept(span);
      at = span.end();
    }
    return voters;
  }

  /**
   * Returns the voters in a snapshot, or the founding voters if the snapshot predates the first
   * voter record.
   */
  static List<NodeId> named(ClusterImage snapshot, List<NodeId> founders) {
    return snapshot.voters().isEmpty() ? founders : snapshot.voters();
  }

  /** Returns the voter sets in replicated batches. */
  static List<VoterSets.Change> in(BatchSpan records) {
    var changes = new ArrayList<VoterSets.Change>();
    for (LogRecord record : LogRecord.in(records.bytes())) {
      ByteBuffer value = record.value().orElseThrow();
      if (MetadataCodec.changesVoters(value)
          && MetadataCodec.decode(value) instanceof MetadataRecord.VotersChanged named) {
        changes.add(new VoterSets.Change(record.offset(), named.voters()));
      }
    }
    return changes;
  }

  /** Returns the voter sets in records that a leader appends starting at offset {@code base}. */
  static List<VoterSets.Change> in(List<MetadataRecord> records, long base) {
    var changes = new ArrayList<VoterSets.Change>();
    for (int i = 0; i < records.size(); i++) {
      if (records.get(i) instanceof MetadataRecord.VotersChanged named) {
        changes.add(new VoterSets.Change(base + i, named.voters()));
      }
    }
    return changes;
  }
}
