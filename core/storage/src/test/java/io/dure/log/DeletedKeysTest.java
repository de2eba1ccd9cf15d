package io.dure.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.HostileBatches;
import io.dure.log.format.LogFixture;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that compaction removes a tombstone only after the older values of its key. */
class DeletedKeysTest {
  private static final int SEGMENT_BYTES = 300_000;

  private final PartitionLog log =
      PartitionLog.open(new SimDisk(new SimRng(1)), "orders-0", settings(0, 0));

  private CompactionLimits limits = CompactionLimits.MAX;
  private long wallMs = 10_000;

  private static LogSettings settings(double ratio, long tombstoneMs) {
    return Modified.of(LogSettings.DEFAULT)
        .with(LogSettings::segmentBytes, SEGMENT_BYTES)
        .with(
            LogSettings::compactionSettings,
            new CompactionSettings(true, ratio, 0, Long.MAX_VALUE, tombstoneMs))
        .get();
  }

  private static SimpleRecord record(String key, int valueBytes, Header... headers) {
    return new SimpleRecord(1_000, key.getBytes(UTF_8), new byte[valueBytes], headers);
  }

  private static SimpleRecord tombstone(String key) {
    return new SimpleRecord(1_000, key.getBytes(UTF_8), null);
  }

  private void append(String codec, SimpleRecord... records) {
    log.appendAsLeader(
        MemoryRecords.withRecords(Compression.of(codec).build(), records).buffer(), 1, 0);
  }

  private void closeSegment() {
    append("none", record("filler", SEGMENT_BYTES * 2 / 3));
    append("none", record("filler", SEGMENT_BYTES * 2 / 3));
    LogFixture.flush(log);
  }

  private Compaction compact() {
    closeSegment();
    Compaction compaction =
        log.beginCompaction(log.endOffset(), wallMs++, limits, Long.MAX_VALUE).orElseThrow();
    while (!compaction.isDone()) {
      compaction.work();
      if (compaction.isReady()) {
        log.swap(compaction);
      }
    }
    log.compacted(compaction);
    compaction.close();
    return compaction;
  }

  /** The first compaction sets the delete horizon, and the second purges. */
  private void compactAndPurge() {
    compact();
    compact();
  }

  /** Returns the keys from an offset on, each with the size of its value. */
  private List<String> recordsFrom(long from) {
    List<String> found = new ArrayList<>();
    for (long offset = from; offset < log.endOffset(); ) {
      ByteBuffer batch = log.readSpan(offset, 1, log.endOffset()).bytes();
      offset = BatchFormat.endOffset(batch, batch.position());
      for (Record it : MemoryRecords.readableRecords(batch).records()) {
        found.add(UTF_8.decode(it.key().limit(Math.min(it.keySize(), 6))) + "=" + it.valueSize());
      }
    }
    found.removeIf(it -> it.startsWith("filler"));
    return found;
  }

  static Stream<Arguments> largeBatches() {
    var headers = new Header[70_000];
    Arrays.fill(headers, new RecordHeader("", null));
    return Stream.of(
        Arguments.of("gzip", 33 << 20, new Header[0]),
        Arguments.of("lz4", 33 << 20, new Header[0]),
        Arguments.of("zstd", 70 << 20, new Header[0]),
        Arguments.of("none", 1, headers));
  }

  @ParameterizedTest(name = "{0} {1}")
  @MethodSource("largeBatches")
  void deletedKeyOfLargeRecordIsRemoved(String codec, int valueBytes, Header[] headers) {
    append(codec, record("a", 1), record("k", valueBytes, headers), record("z", 2));
    append("none", tombstone("k"));

    compactAndPurge();

    assertThat(recordsFrom(0)).containsExactly("a=1", "z=2");
  }

  @Test
  void largeRecordOutlivesDeletedKeyOfItsBatch() {
    append("zstd", record("k", 1), record("large", 33 << 20));
    append("none", tombstone("k"));

    compactAndPurge();

    assertThat(recordsFrom(0)).containsExactly("large=" + (33 << 20));
  }

  @Test
  void largeKeysThatDifferInTheirLastByteAreDistinct() {
    String prefix = "k".repeat(1 << 20);
    append("zstd", record(prefix + "a", 1), record(prefix + "b", 2));
    append("gzip", tombstone(prefix + "a"));

    compactAndPurge();

    assertThat(recordsFrom(0)).containsExactly("kkkkkk=2");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1_000})
  void tombstonesAfterUndecodableBatchStayUntilThatIsDeleted(int maxKeys) {
    limits = new CompactionLimits(maxKeys, 1_000, 1_000);
    append("none", record("early", 1), tombstone("early"));
    log.appendAsLeader(HostileBatches.notGzip(), 1, 0);
    append("none", record("k", 1), tombstone("k"));

    compactAndPurge();

    assertThat(compact().unreadable().orElseThrow().offset()).isEqualTo(2);
    assertThat(BatchFormat.count(log.readSpan(0, 1, 2).bytes(), 0)).isZero();
    assertThat(recordsFrom(3)).containsExactly("k=-1");

    log.moveStart(3);

    assertThat(compact().unreadable()).isEmpty();
    assertThat(recordsFrom(3)).isEmpty();
  }

  /** A broker with a smaller heap, or release 0.4.0, has left the value in the clean part. */
  @Test
  void valueThatEarlierCompactionHasRetainedIsRemovedWithItsTombstone() {
    append("none", record("k", 1));
    compact();
    append("none", tombstone("k"));
    closeSegment();
    log.compacted(withoutRewrites());
    assertThat(recordsFrom(0)).containsExactly("k=1", "k=-1");

    compactAndPurge();

    assertThat(recordsFrom(0)).isEmpty();
  }

  /** Returns a complete compaction whose new segments the log has not installed. */
  private Compaction withoutRewrites() {
    Compaction compaction =
        log.beginCompaction(log.endOffset(), wallMs++, CompactionLimits.MAX, Long.MAX_VALUE)
            .orElseThrow();
    while (!compaction.isDone()) {
      compaction.work();
      if (compaction.isReady()) {
        compaction.written().abandon();
        compaction.endGroup();
      }
    }
    return compaction;
  }

  /** The producer has found repetitions that are too far apart for the default level. */
  @Test
  void batchThatWouldGrowBeyondTheHeapLimitKeepsLaterTombstones() {
    byte[] value = new byte[3 << 20];
    byte[] noise = new byte[1 << 20];
    new Random(1).nextBytes(noise);
    System.arraycopy(noise, 0, value, 0, noise.length);
    var records =
        IntStream.range(0, 22).mapToObj(i -> new SimpleRecord(1_000, new byte[] {(byte) i}, value));
    log.appendAsLeader(HostileBatches.withLongWindow(records.toArray(SimpleRecord[]::new)), 1, 0);
    append("none", tombstone("\0"));

    compact();

    assertThat(compact().unreadable()).isPresent();
    assertThat(recordsFrom(22)).containsExactly("\0=-1");
  }

  @Test
  void tombstoneIsRetainedForTheLongestRetention() {
    log.settings(settings(0, Long.MAX_VALUE));
    append("none", record("k", 1), tombstone("k"));

    compactAndPurge();

    assertThat(recordsFrom(0)).containsExactly("k=-1");
  }

  @Test
  void dirtyRatioOfOneNeverStartsCompaction() {
    closeSegment();
    assertThat(log.compactionDemand(log.endOffset(), wallMs).priority()).isPositive();

    log.settings(settings(1, 0));

    assertThat(log.compactionDemand(log.endOffset(), wallMs).priority()).isZero();
  }
}
