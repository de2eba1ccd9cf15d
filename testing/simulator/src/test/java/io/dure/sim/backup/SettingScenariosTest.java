package io.dure.sim.backup;

import static io.dure.sim.backup.ScriptedCluster.RETENTION_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.MemoryBuckets;
import io.dure.base.NodeId;
import io.dure.config.BackupKeys;
import io.dure.controller.api.Command;
import io.dure.metadata.ConfigResource;
import io.dure.model.BackupStatus;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupRequest;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Brokers whose startup settings differ. */
@Tag("slow")
class SettingScenariosTest {
  private final ScriptedCluster site = ScriptedCluster.of(3);
  private final NodeId other = site.node(1);

  private static BackupStatus status(ScriptedCluster site) {
    return site.call(() -> site.brokers.call(new BackupAdminRequest.DescribeBackup()));
  }

  private void passShorterRetention() {
    for (int i = 0; i < 3; i++) {
      site.cluster.runForMs(RETENTION_MS / 2);
      site.point();
    }
  }

  @Test
  void controllerWithAShorterRetentionDeletesNoPoint() {
    site.restartWith(BackupKeys.RETENTION_MS, 3_600_000, List.of(other));
    StoredPoint point = site.point();
    passShorterRetention();
    assertThat(status(site).settingNotices())
        .singleElement()
        .asString()
        .contains("3600000 on " + other.value());

    site.cluster.stop(other);
    List<NodeId> rest = site.cluster.voters().stream().filter(it -> !it.equals(other)).toList();
    rest.forEach(site.cluster::stop);
    rest.forEach(site.cluster::start);
    passShorterRetention();

    assertThat(point.exists()).isTrue();
    assertThat(status(site).retentionMs()).isEqualTo(3_600_000);
  }

  @Test
  void clusterWideRetentionTakesPrecedence() {
    site.restartWith(BackupKeys.RETENTION_MS, 3_600_000, List.of(other));
    StoredPoint point = site.point();
    var change =
        new Command.ConfigChange(BackupKeys.RETENTION_MS.key(), Command.Change.SET, "1000");
    var target = new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS);
    site.admin.execute(
        new Command.AlterConfigs(
            List.of(new Command.Alteration(target, false, List.of(change))), false));

    passShorterRetention();

    assertThat(point.exists()).isFalse();
    assertThat(status(site).settingNotices()).isEmpty();
  }

  @Test
  void brokerThatJoinsBetweenPointsIsReportedOnlyWhenItIsOffline() {
    // The first point records no retention if it is taken before the settings are reported.
    var growing = new ScriptedCluster(1, 3, new MemoryBuckets());
    growing.pause((_, request) -> request instanceof BackupRequest.DescribeSettings);
    growing.start().resume();
    NodeId added = new NodeId(4);

    growing.cluster.start(added);
    growing.await("the new broker", () -> growing.image().isLive(added));
    assertThat(status(growing).settingNotices()).isEmpty();

    growing.cluster.stop(added);
    growing.await("its shutdown", () -> !growing.image().isLive(added));
    assertThat(status(growing).settingNotices())
        .singleElement()
        .asString()
        .contains("4 is unknown");
  }

  @Test
  void differenceIsNotReportedAfterARestartHasRemovedIt() {
    site.restartWith(BackupKeys.INTERVAL_MS, 3_600_000, site.cluster.voters());
    NodeId follower = site.node(1);
    site.restartWith(BackupKeys.INTERVAL_MS, 1_800_000, List.of(follower));
    site.point();
    assertThat(status(site).settingNotices()).singleElement().asString().contains("1800000 on");

    site.restartWith(BackupKeys.INTERVAL_MS, 3_600_000, List.of(follower));
    assertThat(status(site).settingNotices()).singleElement().asString().contains("is unknown");
    site.cluster.runForMs(1_000);
    assertThat(status(site).settingNotices()).isEmpty();
  }

  @Test
  void differentSecretsAreReported() {
    site.restartWith(BackupKeys.SECRET, "one", List.of(other));
    site.restartWith(BackupKeys.SECRET, "another", List.of(site.node(2)));
    site.point();

    assertThat(status(site).settingNotices())
        .singleElement()
        .asString()
        .contains("none on", "secret 1 on", "secret 2 on");
  }
}
