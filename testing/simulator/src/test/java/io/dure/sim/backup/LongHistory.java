package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.ChunkFooter;
import io.dure.backup.format.ChunkScan;
import io.dure.backup.format.Chunks;
import io.dure.backup.format.Keys;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.BackupKeys;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.LogFixture;
import io.dure.metadata.backup.BackupImage;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.sim.store.FaultyStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;

/**
 * A cluster whose tiered topic {@code t} has one record per chunk, and no index, as release 0.3.0
 * leaves it. The chunks are too large to merge, so all share one placeholder until {@link #fill}
 * gives them their contents.
 */
final class LongHistory extends SweepScenario {
  private static final int VALUE_BYTES = 300_000;
  private static final byte[] PLACEHOLDER = new byte[VALUE_BYTES + 1];

  final int chunks;
  private final LongUnaryOperator timestamps;
  private final ChunkSeries series;
  private final String url = site.url();
  private final PartitionId id;

  /**
   * @param timestamps returns the timestamp at an offset
   */
  LongHistory(int chunks, LongUnaryOperator timestamps) {
    this.chunks = chunks;
    this.timestamps = timestamps;
    NodeId third = site.node(0);
    create();
    site.restartWith(BackupKeys.RETENTION_MS, 3_600_000, site.cluster.voters());
    site.electFirstOf("t", leader, follower, third);
    site.configure("t", "retention.ms", "-1");
    site.point();
    id = id();
    series =
        new ChunkSeries(
            BackupImage.seriesNumber(site.image()),
            site.image().partition(id).orElseThrow().epoch());
    for (int offset = 0; offset < chunks; offset++) {
      objects().put(placeholderAt(offset), PLACEHOLDER);
    }
    long maxMs = LongStream.range(0, chunks).map(timestamps).max().orElseThrow();
    Span span = Span.of(url, fill(chunks - 1), 0, chunks, (long) chunks * VALUE_BYTES, maxMs);
    request(
        range().plus(span, List.of(new RemoteRange.Epoch(series.epoch(), 0))),
        series.epoch(),
        Optional.empty());
    site.electFirstOf("t", follower, leader, third); // its log resumes after the range
    site.produce("t", "k=local");
  }

  /** Returns the timestamps of a partition that gets a chunk every five minutes. */
  static long ascendingMs(long offset) {
    return 1_600_000_000_000L + 300_000 * offset;
  }

  /** Waits for the index, and for a point and its sweep. */
  LongHistory settled() {
    site.await("the index", () -> range().spans().getFirst().indexedEnd() == chunks);
    site.point();
    for (long before = -1; before < site.store.counts().requests(); ) {
      before = site.store.counts().requests();
      site.cluster.runForMs(1_500);
    }
    return this;
  }

  String placeholderAt(long offset) {
    return url
        + "/"
        + Keys.ofChunk(
            id,
            new Chunk(
                series,
                offset,
                offset + 1,
                series.epoch(),
                timestamps.applyAsLong(offset),
                PLACEHOLDER.length));
  }

  Chunk fill(long offset) {
    objects().remove(placeholderAt(offset));
    ByteBuffer batch = LogFixture.batch(1, VALUE_BYTES, timestamps.applyAsLong(offset));
    BatchFormat.stamp(batch, 0, offset, series.epoch());
    EpochHistory history = EpochHistory.EMPTY.append(series.epoch(), offset + 1);
    return new ChunkScan(
            List.of(new Chunks().extent(List.of(batch))), offset, history, Integer.MAX_VALUE)
        .upload(
            site.store.objects().open(url),
            id,
            series,
            new ChunkFooter.SeriesState(history, 0, 0, Optional.empty()),
            offset + 1,
            List.of(),
            0);
  }

  void fill(long from, long end) {
    LongStream.range(from, end).forEach(this::fill);
  }

  FaultyStore.Counts costOf(Consumer<LongHistory> action) {
    FaultyStore.Counts before = site.store.counts();
    action.accept(this);
    return site.store.counts().since(before);
  }

  /** Looks up the timestamp of an offset, and checks the result against all timestamps. */
  void lookUpTimeOf(long offset) {
    long ms = timestamps.applyAsLong(offset);
    long expected =
        LongStream.range(range().spans().getFirst().from(), chunks)
            .filter(it -> timestamps.applyAsLong(it) >= ms)
            .findFirst()
            .orElseThrow();
    fill(expected);
    assertThat(offsetOf(new Locate.AtTime(ms, Isolation.READ_UNCOMMITTED))).isEqualTo(expected);
  }

  /** Returns the most requests among lookups at the end of each section. */
  long worstLookup() {
    return range().spans().getFirst().times().stream()
        .mapToLong(section -> costOf(_ -> lookUpTimeOf(section.end() - 1)).requests())
        .max()
        .orElseThrow();
  }
}
