package io.dure.backup.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.model.PartitionBackup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DamageRulesTest {
  private static final PartitionId ID = new PartitionId(new TopicId(new UUID(1, 2)), 0);
  private static final ChunkSeries SERIES = new ChunkSeries(10, 0);
  private static final Chunk OF_SPAN = new Chunk(SERIES, 36, 37, 0, 0, 100);
  private static final Chunk OF_LOCAL_RECORDS = new Chunk(SERIES, 119, 121, 0, 0, 200);

  /** The offsets from 17 are remote, and those from 26 are on the disks. */
  private static final PointNeeds POINT =
      new PointNeeds(
          5,
          4,
          20,
          Map.of(ID, new PartitionBackup(26, 121, Optional.of(OF_LOCAL_RECORDS))),
          Map.of(ID, new RemoteRange(1, List.of(Span.of("", OF_SPAN, 17, 26, 0, 0)), List.of())));

  @Test
  void remoteOffsetsAreReadWithTheNamedChunkOfTheirSpan() {
    assertThat(DamageRules.namedAfter(POINT, new Gap(ID, SERIES, 20, 26))).contains(OF_SPAN);
  }

  /** After a move of the backup, a longer chunk can have the offsets of the span's named one. */
  @Test
  void laterOffsetsAreNotReadWithTheNamedChunkOfAnEarlierSpan() {
    assertThat(DamageRules.namedAfter(POINT, new Gap(ID, SERIES, 36, 37)))
        .contains(OF_LOCAL_RECORDS);
  }
}
