package io.dure.sim.mirror;

import io.dure.base.Check;
import io.dure.base.DiskException;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.LogSlice;
import io.dure.model.CopySeal;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.sim.node.FaultyCluster;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads a whole partition from its leader as a consumer does, and compares the records. */
final class LogReader {
  private static final int READ_BYTES = 2_000;

  private final Isolation isolation;
  private final List<LogBatch.Item> items = new ArrayList<>();
  private long offset;

  private LogReader(Isolation isolation) {
    this.isolation = isolation;
  }

  /** Checks the records below the seal of a writable partition, at both isolation levels. */
  static void check(FaultyCluster cluster, Brokers brokers, CopiedLog copy, Contents contents) {
    var done = new AtomicBoolean();
    List<LogReader> readers = Stream.of(Isolation.values()).map(LogReader::new).toList();
    cluster.await(
        () -> copy + " is read",
        MirrorWorld.TIMEOUT_MS,
        () -> {
          brokers
              .leaderOf(copy.id)
              .filter(_ -> !done.get())
              .ifPresent(leader -> {
                Partitions partitions = leader.sim.node().partitions();
                partitions
                    .loopOf(copy.id)
                    .execute(() ->
                        partitions
                            .leaderLog(copy.id)
                            .ifPresent(log -> {
                              try {
                                done.set(check(log, copy, contents, readers));
                              } catch (DiskException _) {
                                // The disk is damaged, and the partition is read again after its
                                // repair.
                              }
                            }));
              });
          return done.get();
        });
  }

  /** Returns false if the check must be repeated, because records are still being loaded. */
  private static boolean check(
      LeaderLog log, CopiedLog copy, Contents contents, List<LogReader> readers) {
    CopySeal seal = copy.seal().orElseThrow();
    long start = log.startOffset();
    copy.require(
        start >= seal.start(),
        "records below the source's start are hidden",
        () -> "the leader starts at %d despite %s".formatted(start, seal));
    copy.require(
        start <= copy.original.start()
            || copy.topic.original.overrides.since(0).stream()
                .anyMatch(it -> it.containsKey("retention.ms")),
        "a copy keeps the records that the source has",
        () -> "the leader starts at " + start);
    copy.require(
        log.visibleEnd(Isolation.READ_COMMITTED) == log.highWatermark(),
        "no transaction is open after a switch",
        () -> "the last stable offset is " + log.visibleEnd(Isolation.READ_COMMITTED));
    for (LogReader reader : readers) {
      Isolation isolation = reader.isolation;
      List<LogBatch.Item> expected = contents.expected(start, seal.end(), isolation);
      if (!reader.tryReadToEnd(log)) {
        return false;
      }
      List<LogBatch.Item> found = contents.comparable(reader.items, start, seal.end(), isolation);
      copy.require(
          found.equals(expected),
          "consumers read the source's records",
          () -> isolation + ": " + Contents.difference(expected, found));
    }
    return true;
  }

  /** Continues where the last call stopped, since a broker does not keep what it has loaded. */
  private boolean tryReadToEnd(LeaderLog log) {
    offset = Math.max(offset, log.startOffset());
    while (offset < log.visibleEnd(isolation)) {
      if (!(log.read(offset, READ_BYTES, isolation)
          instanceof Partitions.ReadOutcome.Found found)) {
        return false;
      }
      LogSlice slice = found.slice();
      ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
      Check.that(
          slice.file().read(slice.position(), bytes) == slice.sizeBytes(),
          "the slice must be complete");
      Deque<AbortedTxn> ahead = new ArrayDeque<>(found.aborted());
      Set<Long> aborting = new HashSet<>();
      for (RecordBatch each : LogBatch.split(bytes.flip())) {
        if (!each.isValid()) {
          throw DiskException.corrupt("a batch has a wrong checksum");
        }
        LogBatch batch = LogBatch.decode(each);
        while (!ahead.isEmpty() && ahead.peek().firstOffset() < batch.end()) {
          aborting.add(ahead.remove().producerId());
        }
        if (batch.marker().filter(it -> !it.commit()).isPresent()) {
          aborting.remove(batch.writer().id());
        } else if (batch.content() == LogBatch.Content.PLAIN
            || !aborting.contains(batch.writer().id())) {
          items.addAll(batch.items());
        }
        offset = batch.end();
      }
    }
    return true;
  }
}
