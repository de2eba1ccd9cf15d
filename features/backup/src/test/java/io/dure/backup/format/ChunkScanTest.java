package io.dure.backup.format;

import static io.dure.backup.format.Chunks.batch;
import static io.dure.backup.format.Chunks.empty;
import static io.dure.backup.format.Chunks.historyOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.log.LogView;
import io.dure.log.format.EpochHistory;
import io.dure.model.Chunk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a chunk has exactly the batches of its log, or is not written. */
class ChunkScanTest {
  private final Chunks chunks = new Chunks();

  private static ChunkScan scan(LogView.Extent extent, long from, EpochHistory history) {
    return new ChunkScan(List.of(extent), from, history, Integer.MAX_VALUE);
  }

  @Test
  void batchesOfAnySizeInSeveralSegmentsAreReadFromEveryOffset() {
    List<ByteBuffer> log = new ArrayList<>();
    // The second header straddles the end of the first window.
    int[] sizes = {(256 << 10) - 100, 1, 600_000, 50_000, 50_000, 50_000, 1, 131_072, 1};
    for (int i = 0; i < sizes.length; i++) {
      log.add(batch(i, i + 1, i / 4, sizes[i]));
    }
    var extents = List.of(chunks.extent(log.subList(0, 4)), chunks.extent(log.subList(4, 9)));

    Chunk chunk = chunks.upload(new ChunkScan(extents, 0, historyOf(log), 1 << 30), historyOf(log));

    assertThat(chunk.end()).isEqualTo(9);
    assertThat(chunk.epoch()).isEqualTo(2);
    assertThat(chunk.maxTimestampMs()).isEqualTo(1_008);
    assertThat(chunk.sizeBytes()).isEqualTo(chunks.store.objects.get(chunks.urlOf(chunk)).length);
    for (int from = 0; from < log.size(); from++) {
      assertThat(chunks.read(chunk, from)).isEqualTo(log.subList(from, 9));
    }
    ChunkFooter footer = ChunkFooter.read(chunks.bucket, Chunks.PARTITION, chunk);
    assertThat(footer.range(3, 9, 200_000).end()).as("one block").isEqualTo(6);
  }

  @Test
  void chunkEndsAtTheCommittedOffsetOrAtItsSize() {
    var log = List.of(batch(0, 2, 1), batch(2, 4, 1), batch(4, 6, 1), batch(6, 8, 1));
    LogView.Extent extent = chunks.extent(log);

    assertThat(scan(extent, 2, historyOf(log).truncateTo(6)).end()).isEqualTo(6);
    assertThat(new ChunkScan(List.of(extent), 2, historyOf(log), 1).end()).isEqualTo(4);
    assertThatThrownBy(() -> scan(extent, 0, historyOf(log).truncateTo(3)))
        .hasMessageContaining("exceeds the committed records");
    assertThatThrownBy(() -> scan(extent, 3, historyOf(log))).isInstanceOf(DiskException.class);
    assertThatThrownBy(() -> scan(extent, 8, historyOf(log))).isInstanceOf(DiskException.class);
  }

  @Test
  void emptyBatchThatBeginsInThePreviousChunkIsShortened() {
    var written = List.of(batch(0, 2, 1), batch(2, 4, 1));
    var compacted = List.of(batch(0, 2, 1), empty(2, 7, 1), batch(7, 8, 1));
    chunks.upload(written, 0, 4);

    Chunk last = chunks.upload(compacted, 4, 8);

    assertThat(last.from()).isEqualTo(4);
    assertThat(chunks.read(last, 0))
        .containsExactly(batch(0, 2, 1), batch(2, 4, 1), empty(4, 7, 1), batch(7, 8, 1));
    assertThat(chunks.read(last, 6)).containsExactly(empty(6, 7, 1), batch(7, 8, 1));
  }

  @Test
  void everyWrongIndexPositionIsCorruption() {
    var log = List.of(batch(0, 2, 1), batch(2, 4, 1), batch(4, 6, 1));
    LogView.Extent all = chunks.extent(log);
    for (int position = 1; position <= all.limit(); position++) {
      var extent = new LogView.Extent(all.file(), position, all.limit(), all.end());
      if (position == log.getFirst().limit()) {
        assertThat(scan(extent, 2, historyOf(log)).end()).isEqualTo(6);
      } else {
        assertThatThrownBy(() -> scan(extent, 2, historyOf(log)), "position %d", position)
            .isInstanceOfSatisfying(DiskException.class, e -> assertThat(e.isCorrupt()).isTrue());
      }
    }
  }

  @Test
  @Tag("slow")
  void noFlippedBitOfASegmentReachesTheBackup() {
    var log = List.of(empty(0, 4, 1), batch(4, 8, 1), empty(8, 12, 2), batch(12, 16, 2));
    LogView.Extent extent = chunks.extent(log);
    for (int first = 0; first < log.size(); first++) {
      for (int end : List.of(first + 1, log.size())) {
        EpochHistory history = historyOf(log.subList(0, end));
        for (int bit = 0; bit < 8 * extent.limit(); bit++) {
          chunks.disk.flipBit(extent.file().name(), bit / 8, bit % 8);
          try {
            Chunk chunk = chunks.upload(scan(extent, 4L * first, history), history);
            assertThat(chunks.read(chunk, 4L * first))
                .as("bit %d, batches %d to %d", bit, first, end)
                .isEqualTo(log.subList(first, end));
          } catch (DiskException e) {
            assertThat(e.isCorrupt()).isTrue();
          }
          chunks.disk.flipBit(extent.file().name(), bit / 8, bit % 8);
        }
      }
    }
  }

  @Test
  void gapBetweenSegmentsAndShortFileAreCorruption() {
    var log = List.of(batch(0, 2, 1), batch(2, 4, 1), empty(4, 6, 1));
    var extents = List.of(chunks.extent(log.subList(0, 1)), chunks.extent(log.subList(2, 3)));
    assertThatThrownBy(() -> new ChunkScan(extents, 0, historyOf(log), 1 << 20))
        .hasMessageContaining("base offset is 4 but 2 was expected");

    LogView.Extent extent = chunks.extent(log);
    for (int size = extent.limit() - 1; size >= 0; size--) {
      chunks.disk.truncate(extent.file().name(), size);
      assertThatThrownBy(() -> scan(extent, 0, historyOf(log))).isInstanceOf(DiskException.class);
    }
  }
}
