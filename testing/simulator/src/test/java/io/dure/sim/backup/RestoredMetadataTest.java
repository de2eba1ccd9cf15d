package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.broker.request.InternalTopics;
import io.dure.controller.api.Command;
import io.dure.log.format.BatchBuilder;
import io.dure.metadata.ConfigResource;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import io.dure.sim.broker.Client;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A restore changes nothing that the cluster already has. */
class RestoredMetadataTest {
  private static final long DAY_MS = 86_400_000;
  private static final RestoreOptions WITHOUT_LEDGER =
      Modified.of(RestoreOptions.CLUSTER).with(RestoreOptions::excluded, List.of("ledger")).get();

  private final ScriptedCluster source = ScriptedCluster.of(1);
  private final ScriptedCluster target = new ScriptedCluster(2, 1, source.store.objects()).start();

  private void configureSource(ConfigResource resource, String key, long value) {
    var change = new Command.ConfigChange(key, Command.Change.SET, Long.toString(value));
    var alteration =
        new Command.Alteration(new Command.ConfigTarget.Of(resource), false, List.of(change));
    source.admin.execute(new Command.AlterConfigs(List.of(alteration), false));
  }

  private void restore(RestoreOptions options) {
    source.create("orders", source.node(0));
    target.restore(source.point(), options);
    target.awaitRestore();
  }

  @Test
  void retentionOfTheSourceAppliesOnlyToTheRestoredTopics() {
    configureSource(ConfigResource.ALL_BROKERS, "log.retention.ms", DAY_MS);
    target.create("ledger", target.node(0));
    BatchBuilder old =
        Client.add(new BatchBuilder(), "k", Optional.of("old"), target.wallMs() - 2 * DAY_MS);
    target.call(
        () -> target.client.produce("ledger", target.partition("ledger"), old, Optional.empty()));

    restore(WITHOUT_LEDGER);
    target.cluster.runForMs(1_000);

    assertThat(ScriptedCluster.valuesIn(target.point(), "ledger")).containsExactly("old");
    assertThat(target.image().topic("orders").orElseThrow().configs())
        .containsEntry("retention.ms", "86400000");
    assertThat(target.image().backup().restore().orElseThrow().notices())
        .anyMatch(it -> it.contains("log.retention.ms"));
  }

  @Test
  void clusterWithoutTopicsReceivesTheClusterWideSettings() {
    configureSource(ConfigResource.ALL_BROKERS, "log.retention.ms", DAY_MS);

    restore(RestoreOptions.CLUSTER);

    assertThat(target.image().configs().ofAllBrokers())
        .containsEntry("log.retention.ms", "86400000");
  }

  @Test
  void onlyGroupsThatDoNotExistReceiveTheirSettings() {
    configureSource(ConfigResource.group("existing"), "consumer.session.timeout.ms", 50_000);
    configureSource(ConfigResource.group("new"), "consumer.session.timeout.ms", 50_000);
    target.create("ledger", target.node(0));
    target.create(InternalTopics.OFFSETS, target.node(0));
    target.call(() -> target.client.commitOffset("existing", "ledger", 0, 0));

    restore(WITHOUT_LEDGER);

    assertThat(target.image().configs().names(ConfigResource.Kind.GROUP)).containsExactly("new");
  }

  @Test
  void planListsWhatIsAddedAndOmitted() {
    configureSource(ConfigResource.ALL_BROKERS, "log.retention.ms", DAY_MS);
    configureSource(ConfigResource.group("new"), "consumer.session.timeout.ms", 50_000);
    target.create("ledger", target.node(0));
    source.create("orders", source.node(0));
    var request = new BackupAdminRequest.RestoreBackup(source.point().ref(), WITHOUT_LEDGER, true);

    assertThat(target.call(() -> target.brokers.call(request)).changes())
        .containsExactly(
            "sets retention.ms=86400000 on orders",
            "adds setting consumer.session.timeout.ms=50000 of group new",
            "omits setting log.retention.ms=86400000 of all brokers, because this cluster already has topics");
  }
}
