package io.dure.backup.format;

import static io.dure.backup.format.Chunks.PARTITION;
import static io.dure.backup.format.Chunks.SERIES;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.MemoryBuckets;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.Content;
import io.dure.base.PartitionId;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeysTest {
  private static final String KEY =
      "log/00000000-0000-0003-0000-000000000004/7/ffffffffffffffa5-fffffffe/"
          + "0000000000000000019_0000000000000000010_2_-1_300";

  private final Bucket bucket = new MemoryBuckets().open("file:///backup");

  private static String key(ChunkSeries series, long end) {
    return Keys.ofChunk(PARTITION, new Chunk(series, 0, end, 0, 0, 1));
  }

  @Test
  void chunkKeyDescribesItsChunk() {
    var chunk = new Chunk(SERIES, 10, 20, 2, -1, 300);
    assertThat(Keys.ofChunk(PARTITION, chunk)).isEqualTo(KEY);
    assertThat(Keys.chunk(KEY)).contains(new Keys.ChunkKey(PARTITION, chunk));

    long max = Long.MAX_VALUE;
    var largest =
        new Keys.ChunkKey(
            new PartitionId(PARTITION.topic(), 999_999_999),
            new Chunk(new ChunkSeries(max, 1 << 30), max - 1, max, 1 << 30, max, 1L << 31));
    assertThat(Keys.chunk(Keys.ofChunk(largest.partition(), largest.chunk()))).contains(largest);
  }

  @Test
  void foreignKeysAreNotChunks() {
    assertThat(
            List.of(
                KEY + ".tmp",
                "old/" + KEY,
                KEY.replace("_2_", "_9999999999_"),
                KEY.replace("0000000000000000019", "9999999999999999999"),
                KEY.replace("00000000-0000-0003", "------------------"),
                ""))
        .allSatisfy(it -> assertThat(Keys.chunk(it)).isEmpty());
  }

  @Test
  void newestSeriesIsListedFirstAndItsChunksByTheirEnds() {
    assertThat(
            List.of(
                key(new ChunkSeries(256, 0), 5),
                key(new ChunkSeries(255, 16), 5),
                key(new ChunkSeries(255, 9), 9),
                Keys.before(PARTITION, new ChunkSeries(255, 9), 9),
                key(new ChunkSeries(255, 9), 10),
                key(new ChunkSeries(255, 9), 100),
                Keys.ofPartition(PARTITION) + Keys.LAST))
        .isSorted();
  }

  @Test
  void newestClaimHasTheHighestSequence() {
    assertThat(Keys.newestClaim(bucket)).isEmpty();
    bucket.put(Keys.CLAIMS + ".hidden", Content.EMPTY);
    LongStream.of(9, 16, 10)
        .forEach(it -> bucket.put(Keys.ofClaim(it, new UUID(1, it)), Content.EMPTY));

    assertThat(Keys.newestClaim(bucket)).contains(new Keys.ClaimKey(16, new UUID(1, 16)));
  }

  @Test
  void pointsAreListedInOrderAcrossPagesWithoutForeignObjects() {
    List<Long> times = LongStream.range(0, 2_000).map(it -> it * 999_999_999).boxed().toList();
    times.forEach(it -> bucket.put(Keys.POINTS + Keys.pointName(it), Content.EMPTY));
    Stream.of("README", "20260230T000000.000Z", "20260101T240000.000Z", "20260101T000000.000Z.tmp")
        .forEach(it -> bucket.put(Keys.POINTS + it, Content.EMPTY));

    assertThat(Keys.points(bucket)).isEqualTo(times);
    assertThat(Keys.pointName(1_700_000_000_123L)).isEqualTo("20231114T221320.123Z");
    assertThat(Keys.pointTimeMs("+9999999991231T000000.000Z")).isEmpty();
  }
}
