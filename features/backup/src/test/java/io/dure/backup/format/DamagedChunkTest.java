package io.dure.backup.format;

import static io.dure.backup.format.Chunks.PARTITION;
import static io.dure.backup.format.Chunks.SERIES;
import static io.dure.backup.format.Chunks.batch;
import static io.dure.backup.format.Chunks.empty;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.backup.read.Series;
import io.dure.backup.store.BackupException;
import io.dure.base.Modified;
import io.dure.base.PartitionId;
import io.dure.log.format.EpochHistory;
import io.dure.model.Chunk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a reader returns exactly the batches of its series, or names the damaged object. */
class DamagedChunkTest {
  private final Chunks chunks = new Chunks();
  private final List<ByteBuffer> log =
      List.of(batch(0, 2, 1), batch(2, 4, 1), batch(4, 6, 2), batch(6, 8, 2), batch(8, 10, 3));

  static void assertDamage(ThrowingCallable read, String url, String change) {
    assertThatThrownBy(read, "%s", change)
        .as("%s", change)
        .hasMessageContaining(url)
        .isInstanceOfSatisfying(BackupException.class, e -> assertThat(e.isDamage()).isTrue());
  }

  @Test
  @Tag("slow")
  void everyFlippedBitAndTruncationNamesTheObject() {
    var compacted =
        List.of(empty(0, 4, 1), batch(4, 5, 1), empty(5, 8, 1), empty(8, 12, 2), batch(12, 13, 3));
    List<Chunk> series =
        List.of(
            chunks.upload(compacted, 2, 8),
            chunks.upload(compacted, 8, 12),
            chunks.upload(compacted, 12, 13));
    ThrowingCallable read = () -> chunks.read(series.getLast(), 2);
    for (Chunk chunk : series) {
      String url = chunks.urlOf(chunk);
      byte[] object = chunks.store.objects.get(url);
      for (int bit = 0; bit < 8 * object.length; bit++) {
        byte[] changed = object.clone();
        changed[bit / 8] ^= (byte) (1 << (bit % 8));
        chunks.store.objects.put(url, changed);
        assertDamage(read, url, "bit " + bit);
      }
      for (int size = 0; size < object.length; size++) {
        chunks.store.objects.put(url, Arrays.copyOf(object, size));
        assertDamage(read, Keys.before(PARTITION, SERIES, chunk.end() - 1), "size " + size);
      }
      chunks.store.objects.put(url, object);
    }
    assertThat(chunks.read(series.getLast(), 2)).hasSize(5);
  }

  /** The checksum does not cover the base offset, which may precede the chunk in such a batch. */
  @Test
  void movedEmptyBatchDoesNotHideTheRecordsAfterIt() {
    Chunk chunk = chunks.upload(List.of(empty(4, 12, 1), batch(12, 13, 1)), 8, 13);
    String url = chunks.urlOf(chunk);

    ByteBuffer.wrap(chunks.store.objects.get(url)).putLong(0, 5);

    assertDamage(() -> chunks.read(chunk, 8), url, "the base offset");
  }

  @Test
  void missingChunkIsNamedWithItsOffsets() {
    Chunk first = chunks.upload(log, 0, 2);
    Chunk middle = chunks.upload(log, 2, 6);
    chunks.upload(log, 6, 8);
    Chunk last = chunks.upload(log, 8, 10);

    chunks.store.objects.remove(chunks.urlOf(middle));
    assertDamage(() -> chunks.read(last, 0), Keys.before(PARTITION, SERIES, 5), "the middle");
    assertDamage(() -> chunks.read(last, 0), "offsets from 2 to 5", "the middle");
    chunks.store.objects.remove(chunks.urlOf(first));
    assertDamage(() -> chunks.read(last, 0), "offsets from 0 to 5", "the first");
    assertThat(chunks.read(last, 6)).isEqualTo(log.subList(3, 5));
    chunks.store.objects.remove(chunks.urlOf(last));
    assertDamage(() -> chunks.read(last, 6), chunks.urlOf(last), "the last");
    assertThat(chunks.read(chunks.series(last), 6, 8)).isEqualTo(log.subList(3, 4));
  }

  @Test
  void overlappingChunksYieldEachBatchOnce() {
    chunks.upload(log, 0, 4);
    chunks.upload(log, 2, 6);
    chunks.upload(log, 0, 8);

    assertThat(chunks.read(chunks.upload(log, 6, 10), 0)).isEqualTo(log);
  }

  @Test
  void chunksOfAnotherHistoryAreSkipped() {
    List<ByteBuffer> lost = new ArrayList<>(List.of(batch(0, 1, 1)));
    for (int i = 1; i < 20; i++) {
      lost.add(batch(i, i + 1, 1));
      chunks.upload(lost, 0, i + 1);
    }
    var kept = List.of(batch(0, 1, 1), batch(1, 30, 2), batch(30, 31, 2));
    Chunk first = chunks.upload(kept, 0, 30);
    Chunk last = chunks.upload(kept, 30, 31);

    assertThat(chunks.read(last, 0)).isEqualTo(kept);
    chunks.store.objects.remove(chunks.urlOf(first));
    assertDamage(() -> chunks.read(last, 0), "offsets from 0 to 29", "only the lost history");
  }

  @Test
  void laterChunkWithCompactedRecordsDoesNotReplaceAMissingOne() {
    Chunk first = chunks.upload(log, 0, 2);
    Chunk last = chunks.upload(log, 2, 4);
    chunks.upload(List.of(empty(0, 4, 1), batch(4, 6, 1)), 0, 6);

    chunks.store.objects.remove(chunks.urlOf(first));

    assertDamage(() -> chunks.read(last, 0), "offsets from 0 to 1", "a later chunk");
  }

  @Test
  void objectOfAnotherPartitionOrRangeIsDamage() {
    Chunk chunk = chunks.upload(log, 0, 4);
    byte[] object = chunks.store.objects.get(chunks.urlOf(chunk));
    var other = new PartitionId(PARTITION.topic(), 8);
    String url = chunks.bucket.urlOf(Keys.ofChunk(other, chunk));
    chunks.store.objects.put(url, object);
    assertDamage(
        () -> chunks.read(Series.of(chunks.bucket, other, chunk, false), 0, 4),
        url,
        "the partition");

    for (Chunk renamed :
        List.of(
            Modified.of(chunk).with(Chunk::from, 2L).get(),
            Modified.of(chunk).with(Chunk::end, 6L).get(),
            Modified.of(chunk).with(Chunk::epoch, 2).get())) {
      chunks.store.objects.clear();
      chunks.store.objects.put(chunks.urlOf(renamed), object);
      assertDamage(() -> chunks.read(renamed, 2), chunks.urlOf(renamed), renamed.toString());
    }
  }

  @Test
  void inconsistentFooterWithCorrectChecksumIsDamage() {
    Chunk chunk = chunks.upload(log, 0, 4);
    byte[] object = chunks.store.objects.get(chunks.urlOf(chunk));
    ChunkFooter valid = ChunkFooter.read(chunks.bucket, PARTITION, chunk);
    int second = log.getFirst().limit();
    List<ChunkFooter> footers = new ArrayList<>();
    for (List<ChunkFooter.Block> blocks :
        List.of(
            List.<ChunkFooter.Block>of(),
            List.of(block(2, second)),
            List.of(block(0, -1)),
            List.of(block(0, 0), block(2, -5)),
            List.of(block(0, 0), block(0, second)),
            List.of(block(0, 0), block(2, Integer.MAX_VALUE)))) {
      footers.add(Modified.of(valid).with(ChunkFooter::blocks, blocks).get());
    }
    for (int size : new int[] {-1, 0, second, Integer.MAX_VALUE}) {
      footers.add(Modified.of(valid).with(ChunkFooter::batchBytes, size).get());
    }
    for (EpochHistory history :
        List.of(new EpochHistory(List.of(), 0, 4), valid.series().history().startAt(2))) {
      var state = new ChunkFooter.SeriesState(history, 0, 0, Optional.empty());
      footers.add(Modified.of(valid).with(ChunkFooter::series, state).get());
    }
    for (ChunkFooter footer : footers) {
      ByteBuffer tail = footer.encode();
      var changed = ByteBuffer.allocate(valid.batchBytes() + tail.remaining());
      changed.put(object, 0, valid.batchBytes()).put(tail);
      Chunk stored = Modified.of(chunk).with(Chunk::sizeBytes, (long) changed.limit()).get();
      chunks.store.objects.clear();
      chunks.store.objects.put(chunks.urlOf(stored), changed.array());
      assertDamage(() -> chunks.read(stored, 0), chunks.urlOf(stored), footer.toString());
    }
  }

  private static ChunkFooter.Block block(long offset, int position) {
    return new ChunkFooter.Block(offset, position, 0);
  }
}
