package io.dure.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.config.BalanceKeys;
import io.dure.config.GroupKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudgets;
import io.dure.memory.SmallBudgets;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataSize;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.QuotaEntity;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The controller rejects growth of the metadata beyond its memory budget. */
class MetadataMemoryTest {
  private static final int LIMIT = 100_000;

  private final TestCluster cluster = TestCluster.of(3);

  private void limit(MemoryBudgets budget) {
    cluster.budget = budget;
    cluster.takeOver(1);
  }

  private static Command acls(int from, int count) {
    return new Command.CreateAcls(
        IntStream.range(from, from + count)
            .mapToObj(i ->
                new Acl(
                    ResourcePattern.literal(ResourceType.TOPIC, "topic-" + i),
                    "User:service-" + i,
                    Acl.ANY_HOST,
                    AclOperation.READ,
                    PermissionType.ALLOW))
            .toList());
  }

  private static Command credential(String user) {
    var credential = new ScramCredential("c2FsdA==", "c3RvcmVk", "c2VydmVy", 4_096);
    return new Command.AlterCredentials(
        List.of(
            new Command.CredentialChange(
                user, Optional.of(ScramMechanism.values()[0]), Optional.of(credential))));
  }

  private static Command config(ConfigResource resource, String key, String value) {
    var change = new Command.ConfigChange(key, Command.Change.SET, value);
    var target = new Command.ConfigTarget.Of(resource);
    return new Command.AlterConfigs(
        List.of(new Command.Alteration(target, false, List.of(change))), false);
  }

  private void fill() {
    limit(SmallBudgets.of(Budget.METADATA, LIMIT));
    cluster.execute(credential("ann"));
    IntStream.range(0, 100).forEach(i -> cluster.create("t" + i, 3, 3));
    IntStream.range(0, 100).forEach(i -> cluster.execute(acls(i, 1)));
  }

  private void assertRejected(Command command) {
    int end = cluster.log.size();
    assertThat(cluster.execute(command).toString())
        .contains("POLICY_VIOLATION", "increase the heap size");
    assertThat(cluster.log).hasSize(end);
  }

  @Test
  void everyKindOfGrowthIsRejectedWhenFull() {
    fill();
    cluster.takeOver(2);
    long rejections = cluster.budget.of(Budget.METADATA).rejections();

    assertThat(MetadataSize.of(cluster.image)).isBetween(LIMIT * 7L / 8, (long) LIMIT);
    assertThat(cluster.create("new", 1, 1).result().error()).isEqualTo(WireError.POLICY_VIOLATION);
    assertRejected(
        new Command.CreatePartitions(
            List.of(new Command.Growth("t0", 4, Optional.empty())), false));
    assertRejected(acls(1_000, 1));
    assertRejected(credential("b".repeat(100)));
    assertRejected(config(ConfigResource.group("g"), GroupKeys.SESSION_TIMEOUT_MS.key(), "50000"));
    var entity = QuotaEntity.of(Map.of(QuotaEntity.Kind.USER, Optional.of("b".repeat(100))));
    var quota = new Command.QuotaChange(entity, Map.of("producer_byte_rate", Optional.of(1e6)));
    assertRejected(new Command.AlterQuotas(List.of(quota), false));
    assertThat(cluster.budget.of(Budget.METADATA).rejections()).isEqualTo(rejections + 6);
  }

  @Test
  void mirrorStopsCreatingTopicsWhenFullButCanStillFailOver() {
    limit(SmallBudgets.of(Budget.METADATA, LIMIT));
    var mirror = new UUID(4, 1);
    cluster.execute(createMirror(mirror, "old"));
    List<MirrorChange.FollowedTopic> topics =
        IntStream.range(0, 100)
            .mapToObj(i ->
                new MirrorChange.FollowedTopic(
                    cluster.freshId(), "t" + i, TopicId.ZERO, 5, Map.of()))
            .toList();

    CommandResult result =
        cluster.execute(
            new Command.ChangeMirror(new MirrorChange.FollowTopics(mirror, 0, topics), false));

    assertThat(result.toString()).contains("increase the heap size");
    assertThat(MetadataSize.of(cluster.image)).isBetween(LIMIT * 3L / 4, LIMIT * 7L / 8);
    assertThat(cluster.image.partitionCount()).isBetween(50, 80);
    assertRejected(createMirror(new UUID(4, 2), "new"));
    var failover =
        new MirrorChange.BeginSwitch(mirror, 0, true, Optional.empty(), false, List.of());
    assertThat(cluster.execute(new Command.ChangeMirror(failover, false)))
        .isInstanceOf(CommandResult.MirrorChanged.class);
  }

  private static Command createMirror(UUID id, String name) {
    var source = new MirrorSource("127.0.0.1:1", Map.of("ssl.keystore.key", "k".repeat(1_000)));
    return new Command.ChangeMirror(
        new MirrorChange.Create(id, name, "source", source, MirrorOptions.DEFAULTS), false);
  }

  @Test
  void maintenanceContinuesWhenFullAndDeletionFreesMemory() {
    fill();
    limit(SmallBudgets.of(Budget.METADATA, LIMIT / 2));

    assertThat(cluster.create("__consumer_offsets", 16, 3).result().isDone()).isTrue();
    assertThat(cluster.execute(credential("ann")))
        .isInstanceOf(CommandResult.CredentialsAltered.class);
    cluster.execute(config(ConfigResource.ALL_BROKERS, BalanceKeys.DRAINED.key(), "2"));
    assertThat(cluster.image.isDrained(new NodeId(2))).isTrue();
    cluster.disconnect(3);
    cluster.respondToAllFences();
    assertThat(cluster.topic("t0").partitions())
        .allMatch(p -> p.leader().filter(leader -> leader.value() != 3).isPresent());

    for (int i = 0; i < 40; i++) {
      var topic = new Command.TopicRef.ById(cluster.topic("t" + i).id());
      cluster.execute(new Command.DeleteTopics(List.of(topic)));
    }
    assertThat(cluster.create("new", 1, 1).result().isDone()).isTrue();
  }

  @Test
  @Tag("slow")
  void heapOf256MbAccepts20000PartitionsAndRejects30000() {
    limit(MemoryBudgets.ofHeap(247L << 20));

    assertThat(cluster.create("a", 10_000, 3).result().isDone()).isTrue();
    assertThat(cluster.create("b", 10_000, 3).result().isDone()).isTrue();
    assertThat(cluster.create("c", 10_000, 3).toString()).contains("would have 30000 replicas");
  }

  @Test
  @Tag("slow")
  void heapOf256MbHolds20000AclsBeside10000Partitions() {
    limit(MemoryBudgets.ofHeap(247L << 20));

    cluster.create("a", 10_000, 3);
    cluster.execute(acls(0, 10_000));
    cluster.execute(acls(10_000, 10_000));

    assertThat(cluster.image.acls().size()).isEqualTo(20_000);
    assertRejected(acls(20_000, 10_000));
  }
}
