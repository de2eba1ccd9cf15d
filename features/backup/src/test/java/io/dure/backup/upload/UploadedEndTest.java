package io.dure.backup.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.Chunks;
import io.dure.model.Chunk;
import java.util.List;
import org.junit.jupiter.api.Test;

class UploadedEndTest {
  private static final int CHUNKS = 16_000;

  @Test
  void endOfALongSeriesIsFoundByBisectionWhereverTheLogEnds() {
    var chunks = new Chunks();
    for (int i = 0; i < CHUNKS - 1; i++) {
      chunks.store.objects.put(
          chunks.urlOf(new Chunk(Chunks.SERIES, i, i + 1, 1, 0, 0)), new byte[0]);
    }
    Chunk last = chunks.upload(List.of(Chunks.batch(CHUNKS - 1, CHUNKS, 1)), CHUNKS - 1, CHUNKS);

    for (long logEnd : List.of(CHUNKS - 2_500, CHUNKS, CHUNKS + 1, 4 * CHUNKS)) {
      chunks.store.reads = 0;
      assertThat(UploadedEnd.find(chunks.bucket, Chunks.PARTITION, 2, 0, logEnd).tip())
          .map(UploadedEnd.Tip::chunk)
          .contains(last);
      assertThat(chunks.store.reads).isLessThanOrEqualTo(10);
    }
  }
}
