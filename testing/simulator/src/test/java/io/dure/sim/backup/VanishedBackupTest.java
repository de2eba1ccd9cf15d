package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.Keys;
import io.dure.config.BackupKeys;
import io.dure.model.BackupStatus;
import io.dure.model.TierUsage;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupRequest;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A backup or its restore points disappear, as when a share is not mounted. */
class VanishedBackupTest extends SweepScenario {
  private BackupStatus status() {
    return atController(new BackupRequest.Describe());
  }

  private void restart() {
    site.restartWith(BackupKeys.RETENTION_MS, 600_000, site.cluster.voters());
    site.cluster.runForMs(1_000);
  }

  @Test
  void backupStopsWhileItsLocationIsEmptyAndResumesByItself() {
    create("k=0");
    site.point();
    Map<String, byte[]> mounted = Map.copyOf(objects());
    objects().clear();

    restart();
    site.produce("t", "k=1", "k=2");
    long requestedMs = site.requestPoint();
    site.cluster.runForMs(2_000);
    assertThat(objects()).isEmpty();
    assertThat(status().problem().orElseThrow().text())
        .contains(site.url(), "has disappeared", "--take-over");

    objects().putAll(mounted);
    assertThat(ScriptedCluster.valuesIn(site.awaitPoint(requestedMs), "t"))
        .containsExactly("0", "1", "2");
    assertThat(status().problem()).isEmpty();
  }

  @Test
  void recordsOfABackupThatHasDisappearedAreNotOfferedAsDamage() {
    createOffloaded();
    objects().clear();

    assertThat(errorAt(0)).isEqualTo(WireError.KAFKA_STORAGE_ERROR);
    site.cluster.runForMs(500);

    TierUsage usage =
        site.call(() -> site.brokers.call(new BackupAdminRequest.DescribeTiers(List.of("t"))))
            .of("t")
            .get(0);
    assertThat(usage.problem().orElseThrow()).contains("has disappeared");
    assertThat(usage.lost()).isEmpty();
    assertThat(damage()).isEmpty();
    assertThat(objects()).isEmpty();
  }

  private String urlOf(StoredPoint point) {
    return site.url() + "/" + Keys.POINTS + point.point().name();
  }

  @Test
  void nextControllerReportsAMissingPointUntilItIsBack() {
    String url = urlOf(site.point());
    site.point();
    byte[] point = objects().remove(url);

    restart();
    site.point();
    assertThat(health().missingPoints()).isEqualTo(1);

    objects().put(url, point);
    site.point();
    assertThat(health().missingPoints()).isZero();
  }

  @Test
  void takeOverAcceptsTheLossOfPoints() {
    objects().remove(urlOf(site.point()));
    site.point();
    assertThat(health().missingPoints()).isEqualTo(1);

    site.awaitPoint(site.requestPoint(false, true));

    assertThat(health().missingPoints()).isZero();
  }

  @Test
  void pointsThatAreDueAreNotMissingEvenIfTheRetentionIsRaised() {
    objects().remove(urlOf(site.point()));
    expirePoints();
    assertThat(site.points()).hasSize(1);

    restart();
    site.point();

    assertThat(health().missingPoints()).isZero();
  }

  @Test
  void shareThatIsMountedOverANewBackupShowsItsPointsAsMissing() {
    restart();
    site.point();
    Map<String, byte[]> share = Map.copyOf(objects());
    objects().clear();
    site.awaitPoint(site.requestPoint(false, true));
    site.point();
    int hidden = site.points().size();

    objects().clear();
    objects().putAll(share);
    site.point();

    assertThat(health().missingPoints()).isEqualTo(hidden);
  }
}
