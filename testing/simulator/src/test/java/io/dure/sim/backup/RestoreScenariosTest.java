package io.dure.sim.backup;

import static io.dure.sim.backup.ScriptedCluster.valuesIn;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.store.Workers.Lane;
import io.dure.broker.request.InternalTopics;
import io.dure.config.BackupKeys;
import io.dure.controller.api.Command;
import io.dure.metadata.password.PasswordChange;
import io.dure.model.BackupStatus;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.BackupRequest;
import io.dure.rpc.TypedRequest;
import io.dure.runtime.partition.api.Partitions;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import io.dure.sim.SimClient;
import io.dure.sim.broker.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores whose steps are delayed. */
class RestoreScenariosTest {
  private static final RestoreOptions AS_COPY =
      RestoreOptions.of(List.of("t")).as("copy").withoutGroups();

  private final ScriptedCluster source = ScriptedCluster.of(1);

  RestoreScenariosTest() {
    source.create("t", source.node(0));
    source.produce("t", "k=1", "k=2");
  }

  private ScriptedCluster newCluster() {
    return new ScriptedCluster(2, 1, source.store.objects()).start();
  }

  private static long locate(ScriptedCluster site, Partitions.Locate what) {
    var outcome = new SimClient.Pending<Partitions.LocateOutcome>();
    site.admin
        .controller()
        .partitions()
        .locate(site.partition("t"), what, -1, Runnable::run, outcome);
    site.admin.awaitResponse(outcome);
    return ((Partitions.LocateOutcome.Found) outcome.get()).offset();
  }

  @Test
  void restoreKeepsTheStartAbortsTransactionsAndAvoidsTheirProducerIds() {
    source.create(InternalTopics.TRANSACTIONS, source.node(0));
    Client.Producer producer = source.call(() -> source.client.init("txn"));
    source.produce(Optional.of(producer), "t", "k=open");
    source.deleteRecords("t", 1);
    StoredPoint point = source.point();
    ScriptedCluster target = newCluster();
    target.restore(point, RestoreOptions.CLUSTER);
    target.awaitRestore();

    assertThat(locate(target, new Partitions.Locate.Earliest())).isEqualTo(1);
    assertThat(locate(target, new Partitions.Locate.Latest(Partitions.Isolation.READ_COMMITTED)))
        .isEqualTo(4);
    assertThat(valuesIn(target.point(), "t")).containsExactly("2");
    target.create(InternalTopics.TRANSACTIONS, target.node(0));
    assertThat(target.call(() -> target.client.init("txn")).id()).isGreaterThan(producer.id());
  }

  @Test
  void restoreWaitsForTheGroupsAndIgnoresTheirRequestsAfterward() {
    source.create(InternalTopics.OFFSETS, source.node(0));
    source.call(() -> source.client.commitOffset("group", "t", 0, 1));
    StoredPoint point = source.point();
    ScriptedCluster target = newCluster();
    List<TypedRequest<?>> requests = new ArrayList<>();
    target.pause((_, it) -> it instanceof BackupRequest.RestoreGroup && requests.add(it));
    target.restore(point, RestoreOptions.CLUSTER);
    target.awaitPause();
    target.cluster.runForMs(1_000);
    assertThat(target.image().backup().runningRestore()).isPresent();
    assertThat(target.admin.read(target.node(0), target.partition("t"), 0))
        .isInstanceOf(Partitions.ReadOutcome.Rejected.class);
    assertThat(target.admin.produce(target.node(0), target.partition("t"), "early"))
        .isInstanceOf(Partitions.AppendOutcome.Rejected.class);
    target.resume();
    target.awaitRestore();
    assertThat(target.call(() -> target.client.fetchOffset("group", "t", 0))).isEqualTo(1);

    target.call(() -> target.client.commitOffset("group", "t", 0, 0));
    var delayed = (BackupRequest.RestoreGroup) requests.getFirst();
    var response = new SimClient.Pending<Optional<BackupRequest.Step>>();
    target
        .admin
        .controller()
        .requests()
        .request(target.node(0), delayed, Long.MAX_VALUE / 2, Runnable::run, response);
    target.await("the response", response::isDone);
    assertThat(response.get().orElseThrow().problem()).isPresent();
    assertThat(target.call(() -> target.client.fetchOffset("group", "t", 0))).isZero();
  }

  @Test
  void runningRestoreIsHiddenInPointsAndKeepsItsOwnFromExpiring() {
    StoredPoint point = source.point();
    source.store.block(Lane.READ::equals);
    source.restore(point, AS_COPY);
    source.deleteRecords("t", 2);
    source.cluster.runForMs(ScriptedCluster.RETENTION_MS);
    assertThat(source.point().topic("copy")).isEmpty();
    assertThat(point.exists()).isTrue();

    source.pause((_, request) -> request instanceof BackupRequest.Release);
    long requestedMs = source.requestPoint();
    source.awaitPause();
    source.store.block(_ -> false);
    source.awaitRestore();
    source.resume();
    assertThat(source.awaitPoint(requestedMs).topic("copy")).isEmpty();
    assertThat(valuesIn(source.point(), "copy")).containsExactly("1", "2");
  }

  @Test
  void copyThatBeganBeforeItsLogWasOpenIsNoProblem() {
    StoredPoint point = source.point();
    source.store.block(Lane.READ::equals);
    source.restore(point, AS_COPY);
    source.cluster.runForMs(500);

    BackupStatus status =
        source.call(() -> source.brokers.call(new BackupAdminRequest.DescribeBackup()));
    assertThat(status.restore().orElseThrow().problem()).isEmpty();
  }

  /** The records of some user would be divided between two requests of equal size. */
  @Test
  @Tag("slow")
  void everyUserIsRestoredWithAllCredentials() {
    source.restartWith(BackupKeys.SECRET, "a passphrase", source.cluster.voters());
    var credential = Optional.of(new ScramCredential("c2FsdA==", "c3RvcmVk", "c2VydmVy", 8_192));
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      source.admin.execute(
          new Command.AlterCredentials(
              IntStream.range(mechanism == ScramMechanism.SHA_256 ? 100 : 101, 400)
                  .mapToObj(i ->
                      new Command.CredentialChange("user" + i, Optional.of(mechanism), credential))
                  .toList()));
    }
    var next = new ScramCredential("c2FsdA==", "bmV4dA==", "bmV4dA==", 8_192);
    var credentials = Map.of(ScramMechanism.SHA_256, next, ScramMechanism.SHA_512, next);
    source.admin.execute(
        new Command.ChangePassword(new PasswordChange.Rotate("user399", credentials, 3_600_000)));
    StoredPoint point = source.point();
    ScriptedCluster target = newCluster();
    target.restartWith(BackupKeys.SECRET, "a passphrase", target.cluster.voters());
    target.restore(point, RestoreOptions.CLUSTER);
    target.awaitRestore();

    assertThat(source.image().credentials().users())
        .hasSize(300)
        .allSatisfy(user ->
            assertThat(target.image().credentials().of(user))
                .isEqualTo(source.image().credentials().of(user)));
    assertThat(target.image().credentials().previous("user399"))
        .isPresent()
        .isEqualTo(source.image().credentials().previous("user399"));
  }
}
