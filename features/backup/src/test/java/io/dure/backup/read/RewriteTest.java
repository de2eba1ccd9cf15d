package io.dure.backup.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.Chunks;
import io.dure.model.Chunk;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class RewriteTest {
  private final Chunks chunks = new Chunks();

  @Test
  void epochsOfDeletedRecordsComeFromEarlierFooters() {
    List<ByteBuffer> log = List.of(Chunks.batch(0, 2, 1), Chunks.batch(2, 4, 1));
    chunks.upload(log, 0, 2);
    Chunk last = chunks.upload(log.subList(1, 2), 2, 4);

    Chunk merged =
        chunks
            .reads
            .await(
                Rewrite.run(
                    chunks.reads.downloads,
                    chunks.series(last),
                    0,
                    4,
                    1 << 20,
                    chunks.bucket,
                    Chunks.PARTITION,
                    0))
            .chunk();

    assertThat(chunks.read(Series.only(chunks.bucket, Chunks.PARTITION, merged), 0, 4))
        .isEqualTo(log);
  }
}
