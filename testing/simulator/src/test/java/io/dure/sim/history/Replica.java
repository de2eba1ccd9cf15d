package io.dure.sim.history;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.LogView;
import io.dure.log.PartitionLog;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.broker.ObservedLogs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** One broker's log of a partition, which the rules read between two turns. */
record Replica(NodeId node, PartitionLog log, long highWatermark, boolean leads) {
  /**
   * A segment that is not empty.
   *
   * @param batches all that its file contains, even below the log start offset
   */
  record Segment(List<RecordBatch> batches, long sizeBytes) {
    long base() {
      return batches.getFirst().baseOffset();
    }

    long end() {
      return batches.getLast().nextOffset();
    }

    /** Returns the largest timestamp of the first batch that has one, or -1. */
    long firstTimestampMs() {
      return batches.stream()
          .mapToLong(RecordBatch::maxTimestamp)
          .filter(it -> it >= 0)
          .findFirst()
          .orElse(-1);
    }

    OptionalLong largestTimestampMs() {
      return batches.stream().mapToLong(RecordBatch::maxTimestamp).filter(it -> it >= 0).max();
    }

    /** Returns whether it only covers offsets whose batches compaction has removed. */
    boolean isGap() {
      return batches.stream().allMatch(it -> !it.hasProducerId() && it.countOrNull() == 0);
    }
  }

  static List<Replica> allOf(Run run, PartitionId partition) {
    List<Replica> replicas = new ArrayList<>();
    for (CompleteBrokers.Broker broker : run.brokers.alive()) {
      NodeProbe.each(
          broker.sim().node(),
          it -> {
            if (it.partition().equals(partition)) {
              replicas.add(
                  new Replica(broker.sim().id(), it.log(), it.highWatermark(), it.ledEpoch() >= 0));
            }
          });
    }
    return replicas;
  }

  static List<RecordBatch> read(PartitionLog log, long from, long end) {
    List<RecordBatch> batches = new ArrayList<>();
    for (long next = from; next < end; next = batches.getLast().nextOffset()) {
      MemoryRecords.readableRecords(ObservedLogs.bytesOf(log.read(next, 1 << 20, end)))
          .batches()
          .forEach(batches::add);
    }
    return batches;
  }

  /** Returns the segments that have offsets from the log start offset on. */
  List<Segment> segments() {
    List<Segment> segments = new ArrayList<>();
    for (long next = log.startOffset(); next < log.endOffset(); next = segments.getLast().end()) {
      LogView.Extent extent = log.view().segmentAt(next);
      ByteBuffer bytes = ByteBuffer.allocate(extent.limit());
      extent.file().read(0, bytes);
      List<RecordBatch> batches = new ArrayList<>();
      MemoryRecords.readableRecords(bytes.flip()).batches().forEach(batches::add);
      segments.add(new Segment(batches, extent.limit()));
    }
    return segments;
  }

  boolean isActive(Segment segment) {
    return segment.end() == log.endOffset() && log.view().segmentAt(log.endOffset()).limit() > 0;
  }

  @Override
  public String toString() {
    return "broker " + node.value();
  }
}
