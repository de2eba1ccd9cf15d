package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.store.Workers.Lane;
import io.dure.base.Modified;
import io.dure.broker.request.InternalTopics;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.BackupHealth;
import io.dure.sim.broker.Client;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Remote records follow the backup to another location. */
class CopyScenariosTest extends SweepScenario {
  private static final String OLD_URL = "file:///old";
  private static final String[] ALL = {"0", "1", "2", "3", "4"};

  /** Leaves the objects and the spans as a change of {@code backup.url} does. */
  private void moveTo(boolean keepsOld, boolean keepsOwn) {
    if (keepsOld) {
      Map.copyOf(objects())
          .forEach((url, bytes) -> objects().put(url.replace(site.url(), OLD_URL), bytes.clone()));
    }
    if (!keepsOwn) {
      objects().remove(urlOf("t", "0-2"));
      objects().remove(urlOf("t", "2-4"));
    }
    request(
        range().map(it -> Modified.of(it).with(RemoteRange.Span::url, OLD_URL).get()),
        site.image().partition(id()).orElseThrow().epoch(),
        Optional.empty());
  }

  private void awaitCopyAndGiveUpOldLocation() {
    site.await("the copy", () -> health().otherLocations().isEmpty());
    objects().keySet().removeIf(it -> it.startsWith(OLD_URL));
    assertThat(range().spans()).allMatch(it -> it.isCompleteAt(site.url()));
  }

  @Test
  void recordsAreCopiedFromTheOldLocation() {
    createThreeChunks();
    site.store.block(Lane.READ::equals);
    moveTo(true, false);
    assertThat(health().otherLocations())
        .containsExactly(new BackupHealth.Location(OLD_URL, 1, range().estimatedBytes()));
    site.store.block(_ -> false);

    awaitCopyAndGiveUpOldLocation();

    expirePoints();
    assertThat(values("t", 0)).containsExactly(ALL);
    assertThat(damage()).isEmpty();
  }

  @Test
  void operatorsCopyIsUsedWithoutTheOldLocation() {
    createThreeChunks();
    moveTo(false, true);

    awaitCopyAndGiveUpOldLocation();

    assertThat(offsetsOf("t")).containsExactly("0-2", "2-4", "4-5");
    assertThat(values("t", 0)).containsExactly(ALL);
  }

  @Test
  void damagedObjectOfAnOperatorsCopyIsCopiedAgain() {
    createThreeChunks();
    moveTo(true, true);
    objects().get(urlOf("t", "0-2"))[30] ^= 1;

    awaitCopyAndGiveUpOldLocation();

    assertThat(values("t", 0)).containsExactly(ALL);
  }

  /** Leaves a chunk with an open transaction, and a copy of its rest that alone has the outcome. */
  private void copyWithoutTheOutcome() {
    site.create("t", Map.of("remote.storage.enable", "true"), leader);
    site.create(InternalTopics.TRANSACTIONS, leader);
    site.produce("t", "k=0");
    Client.Producer producer = site.call(() -> site.client.init("txn"));
    site.produce(Optional.of(producer), "t", "k=1");
    site.produce("t", "k=2");
    site.point();
    site.call(() -> site.client.end(producer, true));
    site.cluster.runForMs(50);
    site.configure("t", "local.retention.bytes", "1");
    offload(3);
    String outcome = urlOf("t", "3-4");
    moveTo(true, true);
    objects().remove(outcome);
    awaitCopyAndGiveUpOldLocation();
    assertThat(offsetsOf("t")).contains("0-3", "1-3");
  }

  @Test
  void chunkThatAloneHasAnOutcomeIsNotReplaced() {
    copyWithoutTheOutcome();

    expirePoints();

    assertThat(values("t", 0)).containsExactly("0", "1", "2");
  }

  @Test
  void removalOfDeletedRecordsKeepsTheOutcome() {
    copyWithoutTheOutcome();
    site.deleteRecords("t", 2);

    expirePoints();
    expirePoints();

    assertThat(values("t", 2)).containsExactly("2");
    assertThat(chunksOf("t")).allMatch(it -> it.from() >= 2);
  }

  @Test
  void gapInTheOldLocationIsReportedAndTheRecordsAfterItAreCopied() {
    createThreeChunks();
    String lost = urlOf("t", "0-2").replace(site.url(), OLD_URL);
    moveTo(true, false);
    objects().remove(lost);

    site.await("the report", () -> damage().equals(List.of("t:0-2!")));
    site.await("the rest", () -> range().spans().getLast().isCompleteAt(site.url()));

    assertThat(health().otherLocations()).hasSize(1);
    assertThat(accept("t")).isEqualTo(2);
    awaitCopyAndGiveUpOldLocation();
    assertThat(values("t", 2)).containsExactly("2", "3", "4");
  }
}
