package io.dure.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DiskFile;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.ReadResult;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.VerificationGuard;
import io.dure.log.segment.LogSlice;
import io.dure.rpc.PartitionPage.Range;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.runtime.partition.api.Partitions.TxnWriter;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests reading the first and last records of a log with compressed batches, transactions and gaps.
 */
class RecordRangeReaderTest {
  private static final NodeId LEADER = new NodeId(1);
  private static final int COMPRESSED_RECORDS = 30;

  /** The values that follow the compressed batch. Transaction markers also occupy offsets. */
  private static final List<String> ALL =
      List.of(
          "plain yes",
          "kept yes", // followed by its marker
          "aborted aborted", // followed by its marker
          "open waiting",
          "behind waiting");

  private final SimCluster cluster = new SimCluster(1, 1, 1);
  private final SimClient client = new SimClient(cluster);
  private PartitionId partition = PartitionId.METADATA;
  private long end;

  @BeforeEach
  void writeCompressedAndTransactionalBatches() {
    cluster.startAll();
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, 1), 0);
    append(compressedBatch());
    append(SimClient.batch("plain"));
    transactional(7, "kept");
    end(7, true);
    transactional(8, "aborted");
    end(8, false);
    transactional(9, "open");
    append(SimClient.batch("behind"));
    end = COMPRESSED_RECORDS + 7;
  }

  private static ByteBuffer compressedBatch() {
    var records = new SimpleRecord[COMPRESSED_RECORDS];
    for (int i = 0; i < COMPRESSED_RECORDS; i++) {
      Header[] headers = {new RecordHeader("n", bytes("" + i)), new RecordHeader("none", null)};
      records[i] = new SimpleRecord(1_000 + i, bytes("k" + i), bytes("v" + i), headers);
    }
    return MemoryRecords.withRecords(Compression.zstd().build(), records).buffer();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private Partitions partitions() {
    return cluster.node(LEADER).partitions();
  }

  private long deadline() {
    return cluster.scheduler().nowMs() + 5_000;
  }

  private void awaitCommitted(Pending<AppendOutcome> response) {
    client.awaitResponse(response);
    assertThat(response.get()).isInstanceOf(AppendOutcome.Committed.class);
  }

  private void append(ByteBuffer batch) {
    awaitCommitted(client.send(LEADER, partition, batch, 5_000));
  }

  private void transactional(long producer, String value) {
    Pending<Preparation> prepared = new Pending<>();
    partitions()
        .prepareTransactional(
            partition, new TxnWriter(producer, (short) 0, 0, false), Runnable::run, prepared);
    client.awaitResponse(prepared);
    VerificationGuard guard = ((Preparation.NeedsVerification) prepared.get()).guard();
    ByteBuffer batch =
        new BatchBuilder()
            .add(Optional.empty(), Optional.of(bytes(value)), 2_000)
            .buildTransactional(producer, (short) 0, 0);
    Pending<AppendOutcome> response = new Pending<>();
    partitions().append(partition, batch, -1, guard, deadline(), Runnable::run, response);
    awaitCommitted(response);
  }

  private void end(long producer, boolean commit) {
    Pending<AppendOutcome> response = new Pending<>();
    var marker = new TxnMarker(producer, (short) 0, 0, commit, (short) 1);
    partitions().appendMarker(partition, marker, -1, deadline(), Runnable::run, response);
    awaitCommitted(response);
  }

  private RecordRangeReader reader(Range range, int most, List<Entry> into) {
    return new RecordRangeReader(
        request -> Optional.of(client.read(LEADER, partition, request)), range, most, into::add);
  }

  private static String describe(Entry entry) {
    String value = StandardCharsets.UTF_8.decode(entry.value().orElseThrow()).toString();
    return value + " " + entry.visible().name().toLowerCase(Locale.ROOT);
  }

  private static List<String> all() {
    List<String> all = new ArrayList<>();
    for (int i = 0; i < COMPRESSED_RECORDS; i++) {
      all.add("v" + i + " yes");
    }
    all.addAll(ALL);
    return all;
  }

  @Test
  void readsFromEitherEndReturnEachRecordOnce() {
    for (int most : List.of(1, 2, 7, 1_000)) {
      List<Entry> forward = new ArrayList<>();
      for (long at = 0; at < end; ) {
        var seen = (ReadResult.Success) reader(new Range(at, end), most, forward).atStart();
        assertThat(seen.range().from()).isEqualTo(at);
        assertThat(seen.whole()).isTrue();
        at = seen.range().to();
      }
      assertThat(forward)
          .as("from the start, %d", most)
          .extracting(RecordRangeReaderTest::describe)
          .isEqualTo(all());

      List<Entry> backward = new ArrayList<>();
      for (long to = end; to > 0; ) {
        List<Entry> some = new ArrayList<>();
        var seen = (ReadResult.Success) reader(new Range(0, to), most, some).atEnd();
        assertThat(seen.range().to()).isEqualTo(to);
        assertThat(seen.whole()).isTrue();
        to = seen.range().from();
        backward.addAll(0, some);
      }
      assertThat(backward)
          .as("from the end, %d", most)
          .extracting(RecordRangeReaderTest::describe)
          .isEqualTo(all());
    }
  }

  @Test
  void recordsOutsideRangeAreNotReturned() {
    List<Entry> some = new ArrayList<>();
    reader(new Range(3, 5), 100, some).atStart();
    reader(new Range(3, 5), 100, some).atEnd();

    assertThat(some).extracting(Entry::offset).containsExactly(3L, 4L, 3L, 4L);
  }

  @Test
  void headersAreReturnedWithRecord() {
    List<Entry> one = new ArrayList<>();
    reader(new Range(4, 5), 1, one).atStart();

    assertThat(one.getFirst().headers()).hasSize(2);
    assertThat(one.getFirst().headers().getFirst().key()).isEqualTo("n");
    assertThat(one.getFirst().headers().getFirst().value()).contains(ByteBuffer.wrap(bytes("4")));
    assertThat(one.getFirst().headers().getLast().value()).isEmpty();
  }

  @Test
  void storageErrorIsDistinguishedFromNotLeader() {
    assertThat(readWithError(WireError.KAFKA_STORAGE_ERROR)).isInstanceOf(ReadResult.Damaged.class);
    assertThat(readWithError(WireError.CORRUPT_MESSAGE)).isInstanceOf(ReadResult.Damaged.class);
    assertThat(readWithError(WireError.NOT_LEADER_OR_FOLLOWER))
        .isInstanceOf(ReadResult.NotLeader.class);
  }

  /** A compacted log has small batches with wide gaps between them. */
  @Test
  void largeOffsetGapsRequireFewReads() {
    for (int seed = 0; seed < 50; seed++) {
      var random = new Random(seed);
      var log = new SparseLog();
      while (log.end < 3_000_000_000L) {
        log.append(1 + random.nextInt(5), 10 + random.nextInt(3_000));
        log.end += random.nextInt(4) == 0 ? (long) Math.pow(10, 1 + random.nextInt(9)) : 0;
      }
      List<Long> seen = new ArrayList<>();
      int calls = 0;
      for (long to = log.end; to > 0; calls++) {
        List<Entry> some = new ArrayList<>();
        var reader =
            new RecordRangeReader(log::read, new Range(0, to), 1 + random.nextInt(100), some::add);
        to = ((ReadResult.Success) reader.atEnd()).range().from();
        seen.addAll(0, some.stream().map(Entry::offset).toList());
      }
      assertThat(seen).as("seed %d", seed).isEqualTo(log.offsets);
      assertThat(calls).as("seed %d", seed).isLessThanOrEqualTo(log.offsets.size() + 1);
      assertThat(log.reads / calls).as("log reads per call, seed %d", seed).isLessThan(40);
    }
  }

  /** Serves reads like a partition without transactions. */
  private static final class SparseLog {
    private final DiskFile file = new SimDisk(new SimRng(1)).open("log");
    private final TreeMap<Long, Long> positions = new TreeMap<>();
    private final List<Long> offsets = new ArrayList<>();
    private long end;
    private int reads;

    void append(int records, int valueBytes) {
      var values = new SimpleRecord[records];
      Arrays.fill(values, new SimpleRecord(1_000, new byte[valueBytes]));
      positions.put(end, file.size());
      file.write(
          file.size(),
          MemoryRecords.withRecords(end, Compression.NONE, values).buffer().duplicate());
      for (int i = 0; i < records; i++) {
        offsets.add(end++);
      }
    }

    Optional<ReadOutcome> read(ReadRequest request) {
      reads++;
      return Optional.of(
          new ReadOutcome.Found(
              slice(request.offset(), request.maxBytes()), end, 0, end, List.of()));
    }

    private LogSlice slice(long offset, int maxBytes) {
      Long from = positions.floorKey(offset);
      if (from == null || lastOf(from) < offset) {
        from = positions.ceilingKey(offset);
      }
      if (from == null) {
        return new LogSlice(file, 0, 0, offset, offset);
      }
      long begin = positions.getOrDefault(from, 0L);
      long last = from;
      for (long next : positions.tailMap(from).keySet()) {
        if (next != from && after(next) - begin > maxBytes) {
          break;
        }
        last = next;
      }
      return new LogSlice(file, begin, (int) (after(last) - begin), from, lastOf(last) + 1);
    }

    private long lastOf(long batch) {
      Long next = positions.higherKey(batch);
      int index = next == null ? offsets.size() : Collections.binarySearch(offsets, next);
      return offsets.get(index - 1);
    }

    /** Returns the file position at which a batch ends. */
    private long after(long batch) {
      return Optional.ofNullable(positions.higherEntry(batch))
          .map(Map.Entry::getValue)
          .orElse(file.size());
    }
  }

  private static ReadResult readWithError(WireError error) {
    return new RecordRangeReader(
            _ -> Optional.of(new ReadOutcome.Rejected(error, Optional.empty(), 0, 10)),
            new Range(0, 10),
            5,
            _ -> {})
        .atEnd();
  }
}
