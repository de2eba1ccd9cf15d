package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.Keys;
import io.dure.broker.request.InternalTopics;
import io.dure.config.BackupKeys;
import io.dure.model.Chunk;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupRequest;
import io.dure.sim.broker.Client;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Lost and damaged objects are found, stay visible, and cost only their own offsets. */
class DamageScenariosTest extends SweepScenario {
  @Test
  void lostObjectIsFoundWithoutAReaderAndClearsWhenItIsBack() {
    createThreeChunks();
    assertThat(health().checkedMs()).isPresent();
    assertThat(damage()).isEmpty();
    String url = urlOf("t", "2-4");
    byte[] lost = objects().remove(url);

    site.point();

    assertThat(damage()).containsExactly("t:2-4!");
    assertThat(health().damage().getFirst().cause()).contains("is missing");
    objects().put(url, lost);
    site.point();
    assertThat(damage()).isEmpty();
    assertThat(objects().keySet()).noneMatch(it -> it.contains(Keys.DAMAGE));
  }

  @Test
  void damageThatOnlyAReaderFindsOutlastsTheController() {
    createThreeChunks();
    objects().get(urlOf("t", "2-4"))[30] ^= 1;
    site.point();
    assertThat(damage()).isEmpty();

    assertThat(errorAt(2)).isEqualTo(WireError.KAFKA_STORAGE_ERROR);
    site.await("the report", () -> !damage().isEmpty());
    site.restartWith(BackupKeys.CHUNK_BYTES, 1 << 20, site.cluster.voters());
    site.point();

    assertThat(damage()).containsExactly("t:2-4!");
  }

  @Test
  void leaderStopsReportingAGapWhenItHasReadTheOffsets() {
    createThreeChunks();
    String url = urlOf("t", "2-4");
    byte[] lost = objects().remove(url);
    assertThat(errorAt(2)).isEqualTo(WireError.KAFKA_STORAGE_ERROR);
    assertThat(leadersProblem()).isPresent();

    objects().put(url, lost);
    site.cluster.runForMs(1_000); // a failed download is not repeated sooner

    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3", "4");
    assertThat(leadersProblem()).isEmpty();
  }

  private Optional<String> leadersProblem() {
    return site.call(() -> site.brokers.call(new BackupAdminRequest.DescribeTiers(List.of("t"))))
        .total("t", 1)
        .orElseThrow()
        .problem();
  }

  @Test
  void acceptingSkipsOnlyTheGap() {
    createThreeChunks();
    objects().remove(urlOf("t", "2-4"));
    site.point();

    assertThat(accept("t")).isEqualTo(2);

    site.cluster.runForMs(50);
    assertThat(values("t", 0)).containsExactly("0", "1", "4");
    assertThat(damage()).isEmpty();
    site.restartWith(BackupKeys.CHUNK_BYTES, 1 << 20, site.cluster.voters());
    site.point();
    assertThat(damage()).isEmpty();
    expirePoints();
    assertThat(values("t", 0)).containsExactly("0", "1", "4");
  }

  @Test
  void acceptingKeepsAnObjectThatIsBack() {
    createThreeChunks();
    String url = urlOf("t", "2-4");
    byte[] lost = objects().remove(url);
    site.point();
    objects().put(url, lost);

    assertThat(accept("t")).isZero();

    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3", "4");
  }

  @Test
  void lossOfAllChunksIsFound() {
    createThreeChunks();
    removeChunks();

    site.point();

    assertThat(damage()).containsExactly("t:0-4!", "t:4-5");
  }

  @Test
  void recordsOnTheDisksAreUploadedAgainAndTheFindingExpiresWithTheDamagedPoints() {
    site.create("plain", leader);
    site.produce("plain", "k=0");
    site.point();
    site.produce("plain", "k=1");
    site.point();
    objects().remove(urlOf("plain", "0-1"));

    site.point();

    assertThat(damage()).containsExactly("plain:0-1");
    assertThat(ScriptedCluster.valuesIn(site.point(), "plain")).containsExactly("0", "1");
    assertThat(damage()).containsExactly("plain:0-1");
    expirePoints();
    assertThat(damage()).isEmpty();
    assertThat(offsetsOf("plain")).containsExactly("0-2");
  }

  @Test
  void findingAfterTheRemoteRecordsExpiresAlthoughTheirSeriesStays() {
    createThreeChunks();
    objects().remove(urlOf("t", "4-5"));
    site.point();
    assertThat(damage()).containsExactly("t:4-5");

    expirePoints();

    assertThat(damage()).isEmpty();
  }

  @Test
  void lossOfTheChunkWithATransactionsOutcomeIsFoundAfterTheRemoteRecords() {
    site.create(InternalTopics.TRANSACTIONS, leader);
    create("k=0");
    Client.Producer producer = site.call(() -> site.client.init("txn"));
    site.produce(Optional.of(producer), "t", "k=aborted");
    site.point();
    site.call(() -> site.client.end(producer, false));
    site.cluster.runForMs(100);
    offload(2);
    // No point needs the marker's chunk once the local records are in another series.
    long requestedMs = site.requestPoint(true, false);
    site.awaitPoint(requestedMs);
    expirePoints();
    Chunk named = range().spans().getLast().last();
    assertThat(named.from()).isEqualTo(range().end());

    objects().remove(site.url() + "/" + Keys.ofChunk(id(), named));
    site.point();

    assertThat(damage()).containsExactly("t:1-2!");
  }

  @Test
  void reportOfIntactOffsetsIsIgnored() {
    createThreeChunks();

    atController(new BackupRequest.Damaged(id(), chunksOf("t").getFirst().series(), 2, 4));

    assertThat(damage()).isEmpty();
  }
}
