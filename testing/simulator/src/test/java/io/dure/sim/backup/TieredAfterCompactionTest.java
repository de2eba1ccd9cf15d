package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.InternalTopics;
import io.dure.model.ChunkSeries;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.sim.broker.Client;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Records that compaction has removed do not return when their topic becomes tiered. */
class TieredAfterCompactionTest extends TierScenario {
  @Test
  void transactionThatWasOpenDuringItsUploadStaysAborted() {
    Client.Producer producer = createWithOpenTransaction();
    site.point();
    abortAndOverwrite(producer);
    compactAndEnableTiering();

    site.point();
    offload(4);

    assertThat(values("t", 0)).containsExactly("new", "last");
  }

  @Test
  void recordsThatWereCompactedDuringTheirUploadStayRemoved() {
    abortAndOverwrite(createWithOpenTransaction());
    site.pause((_, request) -> request instanceof BackupRequest.Upload);
    long requestedMs = site.requestPoint();
    site.awaitPause();
    compactAndEnableTiering();
    site.resume();
    site.awaitPoint(requestedMs);

    offload(4);

    assertThat(values("t", 0)).containsExactly("new", "last");
  }

  @Test
  void nextLeaderReplacesTheSeriesIfItsPredecessorHasNot() {
    abortAndOverwrite(createWithOpenTransaction());
    site.point();
    compactAndEnableTiering();
    site.point();

    site.cluster.kill(leader);
    site.point();
    offload(4);

    assertThat(values("t", 0)).containsExactly("new", "last");
  }

  @Test
  void seriesContinuesWhileNoRecordsAreDueToLeaveTheDisks() {
    abortAndOverwrite(createWithOpenTransaction());
    compactAndEnableTiering();
    site.configure("t", "local.retention.bytes", "1000000");
    ChunkSeries first = seriesOfNextPoint();

    assertThat(seriesOfNextPoint()).isEqualTo(first);
  }

  private ChunkSeries seriesOfNextPoint() {
    return site.point().range("t", 0).last().orElseThrow().series();
  }

  private Client.Producer createWithOpenTransaction() {
    site.create(InternalTopics.TRANSACTIONS, site.node(0));
    site.create("t", Map.of("min.cleanable.dirty.ratio", "0"), leader, follower, site.node(0));
    site.produce("t", "k=old");
    Client.Producer producer = site.call(() -> site.client.init("txn"));
    site.produce(Optional.of(producer), "t", "a=aborted");
    return producer;
  }

  private void abortAndOverwrite(Client.Producer producer) {
    site.call(() -> site.client.end(producer, false));
    site.await("the marker", () -> offsetOf(new Locate.Latest(Isolation.READ_COMMITTED)) == 3);
    site.produce("t", "k=new", "z=last");
  }

  private void compactAndEnableTiering() {
    site.configure("t", "cleanup.policy", "compact");
    site.await("the compaction", () -> !values("t", 0).contains("old"));
    site.cluster.runForMs(600); // the followers compact too
    site.configure("t", "cleanup.policy", "delete");
    TIERED.forEach((key, value) -> site.configure("t", key, value));
  }
}
