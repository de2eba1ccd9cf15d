package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.ChunkFooter;
import io.dure.backup.format.ChunkScan;
import io.dure.backup.format.Chunks;
import io.dure.backup.format.Keys;
import io.dure.backup.store.Bucket;
import io.dure.config.BackupKeys;
import io.dure.log.LogView;
import io.dure.log.format.BatchBuilder;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.Chunk;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.sim.broker.Client;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Total retention deletes remote records only by sizes and times that it has read. */
class TierRetentionTest extends SweepScenario {
  private static final String LARGE = "k=" + "v".repeat(2_000);

  /** The size of a batch with one record such as {@code k=0}. */
  private static final int SMALL_BYTES = 70;

  private long start() {
    return offsetOf(new Locate.Earliest());
  }

  private void applyRetention() {
    site.point();
    site.cluster.runForMs(2_500);
  }

  private void limitBytes(long bytes) {
    site.configure("t", "retention.bytes", Long.toString(bytes));
    applyRetention();
  }

  private void produceAt(long timeMs) {
    site.call(() ->
        site.client.produce(
            "t",
            id(),
            Client.add(new BatchBuilder(), "k", Optional.of("v"), timeMs),
            Optional.empty()));
  }

  /** Leaves the chunks that end at 3, 5 and 6, and the last record on the disks. */
  private void createUneven() {
    create(LARGE, "k=1", "k=2");
    offload(2);
    site.produce("t", "k=3", "k=4");
    offload(4);
    site.produce("t", "k=5");
    offload(5);
  }

  @Test
  void topicAtItsSizeLimitKeepsItsRecordsWhileTheStoreIsEmpty() {
    createThreeChunks();
    limitBytes(5 * SMALL_BYTES);
    Map<String, byte[]> mounted = Map.copyOf(objects());
    objects().clear();

    site.restartWith(BackupKeys.INTERVAL_MS, 1_000, site.cluster.voters());
    site.cluster.runForMs(4_000);
    objects().putAll(mounted);

    assertThat(values("t", start())).containsExactly("0", "1", "2", "3", "4");
  }

  @Test
  void missingRecordsDoNotExpireWithOlderOnesThatFollowThem() {
    create("k=0");
    site.point();
    produceAt(site.wallMs() - 600_000);
    site.point();
    site.produce("t", "k=2");
    offload(2);
    String url = urlOf("t", "0-1");
    byte[] chunk = objects().remove(url);
    site.electFirstOf("t", follower, leader, site.node(0));

    site.configure("t", "retention.ms", "60000");
    applyRetention();
    objects().put(url, chunk);

    assertThat(values("t", start())).containsExactly("0", "v", "2");
  }

  @Test
  void unreadableRecordsExpireWithTheirWholeSpan() {
    createThreeChunks();
    objects().remove(urlOf("t", "0-2"));

    limitBytes(SMALL_BYTES);

    assertThat(start()).isEqualTo(4);
  }

  @Test
  void deletedLargeRecordDoesNotCountTowardTheLimit() {
    createUneven();
    site.deleteRecords("t", 3);

    limitBytes(3 * SMALL_BYTES);

    assertThat(values("t", start())).containsExactly("3", "4", "5");
  }

  @Test
  void limitIsExactAfterADeletionWithinABlock() {
    createUneven();
    site.deleteRecords("t", 1);

    limitBytes(3 * SMALL_BYTES + 1);
    assertThat(start()).isEqualTo(1);

    limitBytes(3 * SMALL_BYTES);
    assertThat(start()).isEqualTo(3);
  }

  @Test
  void reportedSizeIsCorrectedAfterADeletion() {
    createUneven();
    site.deleteRecords("t", 1);
    site.cluster.runForMs(1_500);

    assertThat(range().estimatedBytes()).isEqualTo(4 * SMALL_BYTES);
  }

  @Test
  void acceptedGapDoesNotCountTowardTheLimit() {
    createUneven();
    objects().remove(urlOf("t", "0-3"));
    site.point();
    assertThat(accept("t")).isEqualTo(3);

    limitBytes(3 * SMALL_BYTES);

    assertThat(values("t", start())).containsExactly("3", "4", "5");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1_000_000})
  void sizeThatAnEarlierReleaseHasEstimatedIsMeasured(long estimate) {
    createThreeChunks();
    request(
        range()
            .map(it ->
                Span.of(it.url(), it.last(), it.from(), it.end(), estimate, it.maxTimestampMs())),
        site.image().partition(id()).orElseThrow().epoch(),
        Optional.empty());

    limitBytes(3 * SMALL_BYTES);

    assertThat(start()).isEqualTo(2);
    assertThat(range().estimatedBytes()).isEqualTo(2 * SMALL_BYTES);
  }

  /** A replica that catches up writes many batches to one segment. */
  @Test
  void remoteRecordsInTheFirstSegmentOfANewLeaderCountOnce() {
    site.create("t", Map.of("remote.storage.enable", "true"), leader, follower, site.node(0));
    site.cluster.stop(follower);
    site.produce("t", "k=0", "k=1", "k=2", "k=3");
    site.configure("t", "internal.segment.bytes", "10000");
    site.cluster.start(follower);
    site.await(
        "the follower", () -> site.image().partition(id()).orElseThrow().inSync().size() == 3);
    site.configure("t", "local.retention.bytes", "1");
    offload(3);
    site.electFirstOf("t", follower, leader, site.node(0));

    limitBytes(4 * SMALL_BYTES);

    assertThat(start()).isZero();
  }

  @Test
  void recordsWithoutTimestampsExpireByTheTimeOfTheirUpload() {
    create();
    site.configure("t", "retention.ms", "9000");
    produceAt(-1);
    produceAt(-1);
    offload(1);
    site.cluster.runForMs(3_000);
    produceAt(-1);
    produceAt(-1);
    offload(3);
    site.electFirstOf("t", follower, leader, site.node(0));
    applyRetention();
    assertThat(start()).isZero();

    site.cluster.runForMs(2_000);
    applyRetention();

    assertThat(start()).isEqualTo(2);
  }

  @Test
  void recordWithoutATimestampDoesNotExpireWithAnOldOne() {
    create();
    produceAt(site.wallMs() - 600_000);
    produceAt(-1);
    produceAt(site.wallMs() - 600_000);
    offload(2);

    site.configure("t", "retention.ms", "60000");
    applyRetention();

    assertThat(start()).isLessThanOrEqualTo(1);
  }

  /** Stores a chunk's footer as release 0.3.0 did for records without timestamps. */
  private void removeTimesFromFooter(Chunk chunk) {
    Bucket bucket = site.store.objects().open(site.url());
    ChunkFooter footer = ChunkFooter.read(bucket, id(), chunk);
    String key = Keys.ofChunk(id(), chunk);
    LogView.Extent batches = new Chunks().extent(List.of(bucket.get(key, 0, footer.batchBytes())));
    bucket.delete(key);
    new ChunkScan(List.of(batches), chunk.from(), footer.series().history(), Integer.MAX_VALUE)
        .upload(bucket, id(), chunk.series(), footer.series(), footer.lastStable(), List.of(), -1);
  }

  @Test
  void blockWithoutATimeExpiresOneRetentionAfterItsLeaderHasFirstSeenIt() {
    create();
    produceAt(-1);
    site.point();
    produceAt(site.wallMs() + 600_000);
    produceAt(site.wallMs() + 600_000);
    offload(2);
    removeTimesFromFooter(chunksOf("t").getFirst());
    site.cluster.runForMs(3_000);
    site.electFirstOf("t", follower, leader, site.node(0));

    site.configure("t", "retention.ms", "3000");
    applyRetention();
    assertThat(start()).isZero();

    site.cluster.runForMs(2_000);
    applyRetention();
    assertThat(start()).isEqualTo(1);
  }
}
