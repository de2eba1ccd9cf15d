package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.Keys;
import io.dure.backup.store.Workers;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.request.InternalTopics;
import io.dure.config.BackupKeys;
import io.dure.log.format.BatchFormat;
import io.dure.metadata.backup.BackupClaim;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.model.RestoreGap;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest.FindRestoreGaps;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.partition.api.Partitions;
import io.dure.sim.broker.Client;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Restores of tiered topics, which do not copy the remote records. */
class BorrowedHistoryTest extends SweepScenario {
  private static final RestoreOptions AS_COPY = RestoreOptions.of(List.of("t")).as("copy");
  private static final RestoreOptions UNTIERED =
      new RestoreOptions(
          Optional.of("t"),
          Optional.of("copy"),
          Map.of("remote.storage.enable", "false"),
          false,
          List.of(),
          List.of(),
          Optional.empty(),
          false);

  private void restore(RestoreOptions options) {
    site.restore(site.point(), options);
    site.awaitRestore();
  }

  private RemoteRange rangeOfCopy() {
    return site.image().backup().remoteOf(site.partition("copy"));
  }

  private void removeChunksBelow(long offset) {
    String prefix = site.url() + "/";
    site.store
        .objects()
        .objects
        .keySet()
        .removeIf(it ->
            Keys.chunk(it.substring(prefix.length()))
                .filter(key -> key.chunk().end() <= offset)
                .isPresent());
  }

  @Test
  void rangeIsCommittedWithTheTopicAndTheLeadersSeriesFollowsIt() {
    createOffloaded();
    StoredPoint point = site.point();
    site.store.block(Workers.Lane.READ::equals);
    site.restore(point, AS_COPY);
    site.await("the topic", () -> site.image().topic("copy").isPresent());

    Span span = rangeOfCopy().spans().getFirst();
    ChunkSeries original = range().spans().getFirst().last().series();
    assertThat(span.isRestored()).isTrue();
    assertThat(span.origins())
        .containsExactly(new RemoteRange.Origin(site.url(), id().topic(), original));
    assertThat(span.last().series().number()).isGreaterThanOrEqualTo(point.point().nextSeries());

    site.store.block(_ -> false);
    site.awaitRestore();
    site.produce("copy", "k=4", "k=5");
    assertThat(site.point().range("copy", 0).last().orElseThrow().series())
        .isGreaterThan(span.last().series());
    site.await("the next span", () -> rangeOfCopy().end() == 5);
    assertThat(rangeOfCopy().spans()).map(Span::isRestored).containsExactly(true, false);
    assertThat(values("copy", 0)).containsExactly("0", "1", "2", "3", "4", "5");
  }

  @Test
  void gapInTheBorrowedRecordsIsFoundAndCanBeAcceptedAtOnce() {
    create("k=0", "k=1");
    site.point();
    site.produce("t", "k=2", "k=3");
    offload(3);
    StoredPoint point = site.point();
    removeChunksBelow(2);

    var request = new FindRestoreGaps(point.ref(), AS_COPY, FindRestoreGaps.Position.START, true);

    assertThat(site.call(() -> site.brokers.call(request)).gaps())
        .map(RestoreGap.Found::gap)
        .containsExactly(new RestoreGap("t", 0, 0, 2));

    site.restore(point, AS_COPY);
    site.await("the end of the restore", () -> site.image().backup().runningRestore().isEmpty());
    assertThat(atController(new BackupRequest.Accept(site.partition("copy"), 0, 2)).offsets())
        .isEqualTo(2);
    assertThat(rangeOfCopy().spans().getFirst().from()).isEqualTo(2);
    assertThat(values("copy", 2)).containsExactly("2", "3");
  }

  @Test
  void newLeaderKeepsTheBorrowedRecordsAndTheirEpochEndsAtItsOwn() {
    create("k=0");
    site.electFirstOf("t", follower, leader, site.node(0));
    site.produce("t", "k=1", "k=2", "k=3");
    offload(3);
    restore(AS_COPY);
    PartitionId copy = site.partition("copy");
    List<NodeId> replicas = site.image().partition(copy).orElseThrow().replicas();
    site.electFirstOf("copy", replicas.reversed().toArray(NodeId[]::new));
    site.produce("copy", "k=4");

    assertThat(values("copy", 0)).containsExactly("0", "1", "2", "3", "4");
    var found = (Partitions.ReadOutcome.Found) read(copy, 2);
    int epoch = BatchFormat.leaderEpoch(found.slice().bytes(), 0);
    assertThat(epoch).isEqualTo(Span.RESTORED_EPOCH);
    var next =
        new Partitions.ReadRequest(3, 1 << 20, -1, epoch, Partitions.Isolation.READ_COMMITTED);
    assertThat(site.admin.read(site.admin.awaitLeader(copy), copy, next))
        .isInstanceOf(Partitions.ReadOutcome.Found.class);
  }

  @Test
  void transactionThatStraddlesTheLocalStartKeepsItsOutcome() {
    create();
    site.create(InternalTopics.TRANSACTIONS, leader);
    Client.Producer producer = site.call(() -> site.client.init("txn"));
    site.produce(Optional.of(producer), "t", "k=aborted");
    site.produce("t", "k=plain");
    site.call(() -> site.client.end(producer, false));
    site.cluster.runForMs(50);
    offload(2);

    restore(AS_COPY);

    assertThat(rangeOfCopy().end()).isEqualTo(2);
    assertThat(values("copy", 0)).containsExactly("plain");
  }

  @Test
  void chunksAfterABorrowedSpanAreNotMissed() {
    String large = "k=" + "x".repeat(9_000);
    create(large, large);
    site.restartWith(BackupKeys.RETENTION_MS, 3_600_000, site.cluster.voters());
    offload(1);
    // The range advances before the local start, and a point falls between the two.
    site.configure("t", "local.retention.bytes", "1000000");
    site.produce("t", large, large, large);
    Chunk last = site.point().range("t", 0).last().orElseThrow();
    request(
        range()
            .plus(
                Span.of(site.url(), last, range().end(), last.end(), 0, site.wallMs()), List.of()),
        site.image().partition(id()).orElseThrow().epoch(),
        site.image().backup().claim().map(BackupClaim::token));
    assertThat(range().end()).isEqualTo(5);

    restore(AS_COPY);
    site.point();
    site.await("the copy", () -> rangeOfCopy().spans().getFirst().isCompleteAt(site.url()));
    site.point();
    site.cluster.runForMs(500);

    assertThat(damage()).isEmpty();
    assertThat(values("copy", 0)).hasSize(5);
  }

  @Test
  void copyOfACopyFindsTheOriginalChunks() {
    createOffloaded();
    restore(AS_COPY);

    restore(RestoreOptions.of(List.of("copy")).as("again"));

    assertThat(values("again", 0)).containsExactly("0", "1", "2", "3");
  }

  @Test
  void topicWithoutTieringGetsBothTiersOnItsDisks() {
    createOffloaded();

    restore(UNTIERED);

    assertThat(rangeOfCopy().spans()).isEmpty();
    assertThat(values("copy", 0)).containsExactly("0", "1", "2", "3");
  }

  @Test
  void transactionWhoseCommitIsInAHoleOfTheSourceStaysCommitted() {
    create();
    site.create(InternalTopics.TRANSACTIONS, leader);
    Client.Producer producer = site.call(() -> site.client.init("txn"));
    site.produce(Optional.of(producer), "t", "k=committed");
    site.call(() -> site.client.end(producer, true));
    site.cluster.runForMs(50);
    site.produce("t", "k=2", "k=3");
    offload(3);
    request(
        range().without(1, 2),
        site.image().partition(id()).orElseThrow().epoch(),
        Optional.empty());

    restore(UNTIERED);

    assertThat(values("copy", 0)).containsExactly("committed", "2", "3");
  }
}
