package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.backup.format.Keys;
import io.dure.backup.store.Workers.Lane;
import io.dure.base.Modified;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.ResourcePermission;
import io.dure.config.BackupKeys;
import io.dure.config.Setting;
import io.dure.controller.api.Command;
import io.dure.log.format.BatchBuilder;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ConfigResource;
import io.dure.model.RestoreOptions;
import io.dure.model.TierUsage;
import io.dure.rpc.BackupAdminRequest;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.sim.SimClient;
import io.dure.sim.SimDisk;
import io.dure.sim.broker.Client;
import io.dure.wire.WireError;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tiered topics at the limits of rates, memory and disks, and what operators see of failures. */
class TierLimitsTest extends TierScenario {
  private static final long YEAR_MS = 365 * 86_400_000L;

  private void limit(Setting<Long> rate, long bytesPerSecond) {
    configureBrokers(rate.key(), Long.toString(bytesPerSecond));
  }

  private void configureBrokers(String key, String value) {
    var change = new Command.ConfigChange(key, Command.Change.SET, value);
    var all = new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS);
    site.admin.execute(
        new Command.AlterConfigs(
            List.of(new Command.Alteration(all, false, List.of(change))), false));
    site.cluster.runForMs(20);
  }

  private boolean isLoading(long offset) {
    return site.admin.read(leader, id(), offset) instanceof ReadOutcome.Loading;
  }

  @Test
  void uploadsWaitForTheCopyRateUntilItIsRaised() {
    create("k=0", "k=1");
    limit(BackupKeys.COPY_RATE, 1);

    long requestedMs = site.requestPoint();
    site.cluster.runForMs(10_000);
    assertThat(site.hasPoint(requestedMs)).isFalse();

    limit(BackupKeys.COPY_RATE, 1 << 20);
    site.cluster.runForMs(2_500);
    assertThat(site.hasPoint(requestedMs)).isTrue();
  }

  @Test
  void remoteReadsWaitForTheFetchRateUntilItIsRaised() {
    create("k=0", "k=1");
    offload(1);
    site.produce("t", "k=2");
    site.point();
    site.produce("t", "k=3");
    offload(3);
    limit(BackupKeys.FETCH_RATE, 1);
    read(id(), 0);

    for (int i = 0; i < 5; i++) {
      assertThat(isLoading(2)).isTrue();
      site.cluster.runForMs(1_000);
    }
    assertThat(values("t", 3)).containsExactly("3");

    limit(BackupKeys.FETCH_RATE, 1 << 20);
    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3");
  }

  @Test
  void readersOfManyOffsetsAreAllServedWhenTheStoreResponds() {
    int count = 60;
    create(IntStream.rangeClosed(0, count).mapToObj(i -> "k=" + i).toArray(String[]::new));
    offload(count);
    site.store.block(Lane.READ::equals);

    for (int offset = 0; offset < count; offset++) {
      assertThat(isLoading(offset)).isTrue();
    }

    site.store.block(_ -> false);
    assertThat(values("t", 0)).hasSize(count + 1);
  }

  @Test
  void diskThatFillsWhileTheStoreHangsIsFreedWhenItReturns() {
    site.create("t", TIERED, leader);
    SimDisk disk = site.cluster.disk(leader);
    site.store.block(_ -> true);
    String large = "k=" + "v".repeat(20_000);
    site.produce("t", Collections.nCopies(50, large).toArray(String[]::new));
    disk.capacity(disk.usedBytes() + ScriptedCluster.RESERVE_BYTES / 4);
    site.cluster.runForMs(3_000);

    assertThatThrownBy(() -> site.produce("t", large)).isInstanceOf(AssertionError.class);
    assertThat(values("t", 49)).hasSize(1);

    site.store.block(_ -> false);
    offload(49);
    site.produce("t", "k=last");
    assertThat(values("t", 0)).hasSize(51).endsWith("last");
  }

  @Test
  void exhaustedBudgetStopsNeitherOffloadingNorReadsNorARestore() {
    createOffloaded();
    List<MemoryBudget> budgets =
        site.cluster.voters().stream()
            .map(it -> site.cluster.sim(it).node().memory().of(Budget.BACKUP))
            .toList();
    budgets.forEach(it -> it.add(it.limitBytes()));

    site.restore(site.point(), RestoreOptions.of(List.of("t")).as("copy").withoutGroups());
    site.awaitRestore();
    site.produce("t", "k=4");
    offload(4);
    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3", "4");
    assertThat(values("copy", 0)).containsExactly("0", "1", "2", "3");
    assertThat(budgets).allMatch(it -> it.usedBytes() == it.limitBytes());
  }

  private void produceAt(long timeMs) {
    site.configure("t", "message.timestamp.after.max.ms", Long.toString(2 * YEAR_MS));
    site.call(() ->
        site.client.produce(
            "t",
            id(),
            Client.add(new BatchBuilder(), "k", Optional.of("v"), timeMs),
            Optional.empty()));
  }

  /** KAFKA-20609. */
  @Test
  void recordFromTheFutureLeavesTheDisksButDoesNotExpire() {
    var settings =
        Map.of("remote.storage.enable", "true", "local.retention.ms", "1", "retention.ms", "1000");
    site.create("t", settings, leader);
    produceAt(site.wallMs() + YEAR_MS);
    site.produce("t", "k=1", "k=2");
    site.cluster.runForMs(10);

    offload(3);
    site.cluster.runForMs(2_000);
    site.point();
    site.cluster.runForMs(2_000);

    assertThat(values("t", 0)).containsExactly("v", "1", "2");
  }

  @Test
  void uploadLagIsZeroOnlyIfAllRecordsAreUploaded() {
    createOffloaded();
    site.await("the upload", () -> usage().uploadLagMs().equals(Optional.of(0L)));

    produceAt(site.wallMs() + YEAR_MS);
    assertThat(usage().uploadLagMs()).isEmpty();

    produceAt(site.wallMs() + 5_000);
    assertThat(usage().uploadLagMs()).contains(1L);

    site.cluster.runForMs(8_000);
    assertThat(usage().uploadLagMs().orElseThrow()).isBetween(3_000L, 3_500L);
  }

  /** aiven#562. */
  @Test
  void idleFollowerDeletesItsLastSegment() {
    create("k=0", "k=1");
    site.configure("t", "local.retention.ms", "1");
    site.cluster.runForMs(10);

    offload(2);

    site.await(
        "the deletion",
        () ->
            site.cluster.disk(follower).files().stream()
                .filter(it -> it.startsWith("t-0/") && it.endsWith(".log"))
                .toList()
                .equals(List.of("t-0/00000000000000000002.log")));
  }

  /** An unmounted share leaves an empty directory, which its return would hide. */
  @Test
  void noRecordLeavesTheDisksForABackupThatHasDisappeared() {
    create("k=0");
    site.configure("t", "local.retention.ms", "1");
    site.cluster.runForMs(10);
    offload(1);
    Map<String, byte[]> objects = site.store.objects().objects;
    Map<String, byte[]> mounted = Map.copyOf(objects);
    objects.clear();

    site.produce("t", "k=" + "v".repeat(9_000), "k=2");
    site.cluster.runForMs(3_000);
    assertThat(objects).as("a full chunk").isNotEmpty();
    long requestedMs = site.requestPoint();
    site.cluster.runForMs(3_000);

    assertThat(site.hasPoint(requestedMs)).isFalse();
    assertThat(localStart(leader)).isEqualTo(1);
    assertThat(problem().orElseThrow()).contains("has disappeared");
    objects.clear();
    objects.putAll(mounted);
    site.point();
    site.cluster.runForMs(5_000);
    site.await("the new upload", () -> localStart(leader) == 3);
    assertThat(values("t", 0)).hasSize(3);
  }

  @Test
  void takeOverContinuesWithoutABackupThatHasDisappeared() {
    createOffloaded();
    site.store.objects().objects.clear();

    site.awaitPoint(site.requestPoint(false, true));
    site.deleteRecords("t", 3);
    site.produce("t", "k=4");
    offload(4);

    assertThat(values("t", 3)).containsExactly("3", "4");
  }

  @Test
  void defaultsOfTheBrokersNeitherCompactATieredTopicNorLetACompactedOneBecomeTiered() {
    createOffloaded();
    site.create("plain", leader);

    configureBrokers("log.cleanup.policy", "compact");
    site.deleteRecords("t", 1);
    site.configure("plain", "remote.storage.enable", "true");
    site.cluster.runForMs(50);

    assertThat(offsetOf(new Locate.Earliest())).isEqualTo(1);
    assertThat(site.image().topic("plain").orElseThrow().isTiered()).isFalse();
    site.restore(site.point(), RestoreOptions.of(List.of("t")).as("copy").withoutGroups());
    site.awaitRestore();
    assertThat(values("copy", 1)).containsExactly("1", "2", "3");
  }

  @Test
  @Tag("slow")
  void failureIsReportedForAMinute() {
    createOffloaded();
    assertThat(problem()).isEmpty();
    removeChunks();

    assertThat(errorAt(0)).isEqualTo(WireError.KAFKA_STORAGE_ERROR);

    assertThat(problem().orElseThrow()).contains(Keys.LOGS);
    assertThat(problemForUserOfTheTopic()).contains("administrator").doesNotContain("file:");
    site.cluster.runForMs(62_000);
    assertThat(problem()).isEmpty();
  }

  private String problemForUserOfTheTopic() {
    var broker = site.brokers.any().orElseThrow();
    var context = RequestContext.ofNode((short) 0, broker.sim().loop());
    var access =
        FakeAccess.of(new ResourcePermission(AclOperation.DESCRIBE, ResourceType.TOPIC, "t"));
    var response = new SimClient.Pending<BackupAdminRequest.DescribeTiers.Response>();
    broker
        .handlers()
        .operations()
        .handle(
            new BackupAdminRequest.DescribeTiers(List.of("t")),
            Modified.of(context).with(RequestContext::access, access).get(),
            response,
            _ -> {});
    site.await("the response", response::isDone);
    return response.get().total("t", 1).orElseThrow().problem().orElseThrow();
  }

  private Optional<String> problem() {
    return usage().problem();
  }

  private TierUsage usage() {
    return site.call(() -> site.brokers.call(new BackupAdminRequest.DescribeTiers(List.of("t"))))
        .total("t", 1)
        .orElseThrow();
  }
}
