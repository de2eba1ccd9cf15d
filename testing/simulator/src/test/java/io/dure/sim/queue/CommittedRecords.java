package io.dure.sim.queue;

import io.dure.base.Check;
import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.log.format.LogRecord;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.SimNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The committed records of some partitions, copied from their replicas before any are deleted. */
final class CommittedRecords {
  private static final int READ_BYTES = 1 << 20;

  private static final class Log {
    private final List<LogRecord> records = new ArrayList<>();

    /** The time at which each high watermark was first seen. */
    private final NavigableMap<Long, Long> commitsNs = new TreeMap<>(Map.of(0L, 0L));

    private final Set<Long> openTransactions = new TreeSet<>();
    private final Set<Long> abortedOffsets = new HashSet<>();
  }

  private final History history;
  private final Map<PartitionId, Log> logs = new HashMap<>();

  CommittedRecords(History history) {
    this.history = history;
  }

  void track(PartitionId partition) {
    logs.put(partition, new Log());
  }

  /** Copies the records that a node has newly committed. */
  void inspect(SimNode sim) {
    if (!sim.isDead()) {
      NodeProbe.each(
          sim.node(),
          replica -> {
            Log log = logs.get(replica.partition());
            if (log != null) {
              copy(replica, log);
            }
          });
    }
  }

  private void copy(NodeProbe.Replica replica, Log log) {
    long end = Math.min(replica.highWatermark(), replica.log().endOffset());
    if (end > log.commitsNs.lastKey()) {
      // The commit precedes whatever it has caused in the same turn.
      log.commitsNs.put(end, history.nextNs() / 1_000 * 1_000);
    }
    try {
      while (log.records.size() < end && log.records.size() >= replica.log().history().start()) {
        ByteBuffer read = replica.log().readSpan(log.records.size(), READ_BYTES, end).bytes();
        if (!read.hasRemaining()) {
          return;
        }
        ByteBuffer bytes = ByteBuffer.allocate(read.remaining()).put(read.duplicate()).flip();
        LogRecord.in(bytes).forEach(record -> add(log, record));
      }
    } catch (DiskException _) {
      // The disk is damaged. Another replica provides the records.
    }
  }

  private static void add(Log log, LogRecord record) {
    Check.that(record.offset() == log.records.size(), "the offsets must have no gaps");
    log.records.add(record);
    long producer = record.producerId();
    if (record.marker().isEmpty()) {
      if (record.transactional()) {
        log.openTransactions.add(producer);
      }
    } else if (log.openTransactions.remove(producer) && !record.marker().get().commit()) {
      for (int i = log.records.size() - 2; i >= 0; i--) {
        LogRecord earlier = log.records.get(i);
        if (earlier.producerId() == producer) {
          if (earlier.marker().isPresent()) {
            break;
          }
          log.abortedOffsets.add(earlier.offset());
        }
      }
    }
  }

  private Log log(PartitionId partition) {
    return Objects.requireNonNull(logs.get(partition));
  }

  /** Returns the records and transaction markers of a partition. Their index is their offset. */
  List<LogRecord> of(PartitionId partition) {
    return Collections.unmodifiableList(log(partition).records);
  }

  /** Returns the time at which a record was first seen below a high watermark. */
  long committedNs(PartitionId partition, long offset) {
    return Objects.requireNonNull(log(partition).commitsNs.higherEntry(offset)).getValue();
  }

  /** Returns the producers whose transactions have no marker yet. */
  List<Long> openTransactions(PartitionId partition) {
    return List.copyOf(log(partition).openTransactions);
  }

  /** Returns the records that a share group with this isolation level must process. */
  List<LogRecord> visible(PartitionId partition, boolean readCommitted) {
    Log log = log(partition);
    return log.records.stream()
        .filter(record -> record.marker().isEmpty())
        .filter(record -> !readCommitted || !log.abortedOffsets.contains(record.offset()))
        .toList();
  }
}
