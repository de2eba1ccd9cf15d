package io.dure.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DiskFile;
import io.dure.base.Modified;
import io.dure.log.PartitionLog;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.LogFixture;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Test;

/** Checks the rule of {@link ConsumerBatches} from every offset of random logs. */
class ConsumerBatchesTest {
  private static final int ENOUGH_BYTES = 1 << 20;

  @Test
  void anySequenceOfBatchesInAnyPiecesIsSafeToConsume() {
    for (int seed = 0; seed < 150; seed++) {
      var random = new Random(seed);
      var log = new RandomLog(random);
      long end = random.nextBoolean() ? log.end : log.boundary(random);
      int maxBytes = random.nextBoolean() ? ENOUGH_BYTES : random.nextInt(400);
      List<Long> records = log.records.stream().filter(it -> it < end).toList();

      for (long offset = 0; offset <= end; offset++) {
        consume("seed " + seed, offset, end, records, it -> log.load(it, maxBytes, end));
      }
    }
  }

  @Test
  void compactedLogIsSafeToConsume() {
    for (int seed = 0; seed < 20; seed++) {
      var random = new Random(seed);
      PartitionLog log = compactedLog(random);
      long end = log.endOffset();
      int maxBytes = random.nextBoolean() ? ENOUGH_BYTES : random.nextInt(400);
      List<Long> records = new ArrayList<>();
      for (long next = 0; next < end; ) {
        LogSlice stored = log.read(next, ENOUGH_BYTES, end);
        records.addAll(offsetsIn(stored, 0));
        next = stored.end();
      }
      assertThat(records).as("the log is compacted").hasSizeLessThan((int) end / 2);

      for (long offset = 0; offset <= end; offset++) {
        consume(
            "seed " + seed, offset, end, records, it -> Optional.of(log.read(it, maxBytes, end)));
      }
    }
  }

  /** Reads to the end as a consumer does, and checks each response and the records received. */
  private static void consume(
      String name, long start, long end, List<Long> records, LongFunction<Optional<LogSlice>> log) {
    List<Long> received = new ArrayList<>();
    long offset = start;
    while (offset < end) {
      Optional<LogSlice> loaded = ConsumerBatches.read(offset, end, log);
      if (loaded.isEmpty()) {
        continue;
      }
      LogSlice slice = loaded.get();
      String read = "%s, offset %d".formatted(name, offset);
      String kinds = kindsIn(slice);
      List<Long> found = offsetsIn(slice, offset);
      if (slice.end() < end || !found.isEmpty()) {
        assertThat(kinds).as(read).startsWith("R").doesNotContain("EE");
        assertThat(!found.isEmpty() || kinds.length() > 1).as("%s: progress", read).isTrue();
      } else {
        assertThat(kinds).as(read).isNotEmpty().doesNotContain("EE").doesNotStartWith("ER");
      }
      assertThat(slice.end()).as(read).isGreaterThan(offset).isLessThanOrEqualTo(end);
      received.addAll(found);
      offset = slice.end();
    }
    assertThat(received).as(name).isEqualTo(records.stream().filter(it -> it >= start).toList());
  }

  /**
   * Returns R for each batch with records and E for each empty one, as Kafka's client sees them.
   */
  private static String kindsIn(LogSlice slice) {
    var kinds = new StringBuilder();
    long next = slice.from();
    for (RecordBatch batch : MemoryRecords.readableRecords(slice.bytes()).batches()) {
      assertThat(batch.baseOffset()).isEqualTo(next);
      kinds.append(batch.iterator().hasNext() ? 'R' : 'E');
      next = batch.nextOffset();
    }
    assertThat(next).isEqualTo(slice.end());
    return kinds.toString();
  }

  private static List<Long> offsetsIn(LogSlice slice, long from) {
    List<Long> offsets = new ArrayList<>();
    MemoryRecords.readableRecords(slice.bytes()).records().forEach(it -> offsets.add(it.offset()));
    offsets.removeIf(it -> it < from);
    return offsets;
  }

  /** Idempotent producers overwrite a few keys in several epochs. */
  private static PartitionLog compactedLog(Random random) {
    PartitionLog log =
        PartitionLog.open(
            new SimDisk(new SimRng(1)),
            "compacted-0",
            Modified.of(LogSettings.DEFAULT)
                .with(LogSettings::segmentBytes, 300 + random.nextInt(900))
                .with(
                    LogSettings::compactionSettings,
                    new CompactionSettings(true, 0, 0, Long.MAX_VALUE, 0))
                .get());
    int[] sequences = new int[3];
    int epoch = 1;
    for (int i = 0; i < 40; i++) {
      int producer = random.nextInt(sequences.length);
      int records = random.nextInt(6) == 0 ? 2 + random.nextInt(3) : 1;
      epoch += random.nextInt(8) == 0 ? 1 : 0;
      log.appendAsLeader(LogFixture.batch(records, producer, 0, sequences[producer]), epoch, 0);
      sequences[producer] += records;
    }
    LogFixture.flush(log);
    Compaction running =
        log.beginCompaction(log.endOffset(), 10_000, CompactionLimits.MAX, Long.MAX_VALUE)
            .orElseThrow();
    while (!running.isDone()) {
      if (running.isReady()) {
        log.swap(running);
      } else {
        running.work();
      }
    }
    log.compacted(running);
    return log;
  }

  /**
   * Batches of every kind in any order. A read stays within one piece, which stands for a segment
   * or a part of an object, and some pieces are still loading when they are first read.
   */
  private static final class RandomLog {
    private final List<ByteBuffer> batches = new ArrayList<>();
    private final List<Long> records = new ArrayList<>();
    private final Set<Long> pieceStarts = new HashSet<>();
    private final Set<Long> loading = new HashSet<>();
    private long end;

    RandomLog(Random random) {
      for (int i = random.nextInt(1, 14); i > 0; i--) {
        long from = end;
        end += random.nextInt(1, 5);
        if (random.nextInt(4) == 0) {
          pieceStarts.add(from);
          if (random.nextBoolean()) {
            loading.add(from);
          }
        }
        batches.add(
            switch (random.nextInt(4)) {
              case 0 -> EmptyBatch.of(from, end, 0);
              case 1 -> ofRememberedProducer(from, random.nextBoolean());
              default -> withRecords(from, random);
            });
      }
    }

    private ByteBuffer ofRememberedProducer(long from, boolean isMarker) {
      ByteBuffer header = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
      end = isMarker ? from + 1 : end;
      DefaultRecordBatch.writeEmptyHeader(
          header,
          RecordBatch.CURRENT_MAGIC_VALUE,
          7,
          (short) 0,
          isMarker ? -1 : 0,
          from,
          end - 1,
          0,
          TimestampType.CREATE_TIME,
          1_000,
          isMarker,
          isMarker);
      return header.rewind();
    }

    /** Returns a batch from which compaction may have removed any records but one. */
    private ByteBuffer withRecords(long from, Random random) {
      MemoryRecordsBuilder builder =
          MemoryRecords.builder(
              ByteBuffer.allocate(256),
              random.nextInt(4) == 0 ? Compression.gzip().build() : Compression.NONE,
              TimestampType.CREATE_TIME,
              from);
      long retained = random.nextLong(from, end);
      LongStream.range(from, end)
          .filter(it -> it == retained || random.nextBoolean())
          .forEach(it -> {
            builder.appendWithOffset(it, 1_000, new byte[1], new byte[1]);
            records.add(it);
          });
      builder.overrideLastOffset(end - 1);
      return builder.build().buffer();
    }

    long boundary(Random random) {
      return BatchFormat.endOffset(batches.get(random.nextInt(batches.size())), 0);
    }

    Optional<LogSlice> load(long offset, int maxBytes, long limit) {
      return offset < limit && loading.remove(offset)
          ? Optional.empty()
          : Optional.of(read(offset, maxBytes, limit));
    }

    private LogSlice read(long offset, int maxBytes, long limit) {
      if (offset >= limit) {
        return LogSlice.emptyAt(offset);
      }
      ByteBuffer bytes = ByteBuffer.allocate(4_096);
      long reached = offset;
      for (ByteBuffer batch : batches) {
        if (BatchFormat.endOffset(batch, 0) <= offset) {
          continue;
        }
        if (bytes.position() > 0
            && (reached == limit
                || pieceStarts.contains(reached)
                || bytes.position() + batch.limit() > maxBytes)) {
          break;
        }
        bytes.put(batch.duplicate());
        reached = BatchFormat.endOffset(batch, 0);
      }
      bytes.flip();
      long from = BatchFormat.baseOffset(bytes, 0);
      DiskFile file = new SimDisk(new SimRng(1)).open("piece");
      file.write(0, bytes.duplicate());
      return new LogSlice(file, 0, bytes.limit(), from, reached);
    }
  }
}
