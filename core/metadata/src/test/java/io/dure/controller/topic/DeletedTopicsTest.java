package io.dure.controller.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.controller.Controller;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.StorageNames;
import io.dure.metadata.TopicImage;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.Author;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how the controller retains, restores and erases deleted topics. */
class DeletedTopicsTest {
  private final TestCluster cluster = TestCluster.of(3);

  private CommandResult.Result tryDelete(Command.TopicRef topic) {
    var deleted =
        (CommandResult.TopicsDeleted) cluster.execute(new Command.DeleteTopics(List.of(topic)));
    return deleted.topics().getFirst().result();
  }

  private Command.Deletion delete(String name) {
    TopicImage topic = cluster.topic(name);
    cluster.nowMs++;
    assertThat(tryDelete(new Command.TopicRef.ByName(name)).isDone()).isTrue();
    return new Command.Deletion(topic.id(), cluster.nowMs);
  }

  private WireError errorOf(Command command) {
    return cluster.execute(command) instanceof CommandResult.Rejected(CommandResult.Result result)
        ? result.error()
        : WireError.NONE;
  }

  private WireError restore(Command.Deletion deletion, String name) {
    return errorOf(new Command.RestoreTopic(deletion, name));
  }

  private CommandResult.Result set(String topic, String key, String value) {
    var change = new Command.ConfigChange(key, Command.Change.SET, value);
    var alteration =
        new Command.Alteration(new Command.ConfigTarget.Topic(topic), false, List.of(change));
    var altered =
        (CommandResult.ConfigsAltered)
            cluster.execute(new Command.AlterConfigs(List.of(alteration), false));
    return altered.resources().getFirst();
  }

  private List<String> deletedNames() {
    return cluster.image.deletedTopics().stream().map(TopicImage::name).toList();
  }

  @Test
  void deletedTopicIsHiddenFromClientsAndRestoredUnchanged() {
    cluster.create("t", 2, 3);
    set("t", "retention.ms", "5000");
    TopicImage before = cluster.topic("t");
    ClusterImage live = cluster.image.forClients();

    Command.Deletion deletion = delete("t");

    ClusterImage view = cluster.image.forClients();
    assertThat(view.topics()).isEmpty();
    assertThat(view.topic(before.id())).isEmpty();
    assertThat(view.partition(before.partitions().getFirst().id())).isEmpty();
    assertThat(view.partitionCount()).isZero();
    assertThat(StorageNames.of(view, "t")).isNotEqualTo(before.storageName());
    assertThat(view.changedSince(live).removedTopics()).containsExactly(before);
    assertThat(cluster.image.changedSince(live).removedTopics()).isEmpty();
    assertThat(tryDelete(new Command.TopicRef.ById(before.id())).error())
        .isEqualTo(WireError.UNKNOWN_TOPIC_ID);

    assertThat(restore(deletion, "t")).isEqualTo(WireError.NONE);

    assertThat(cluster.topic("t"))
        .usingRecursiveComparison()
        .ignoringFields("retentionPause")
        .isEqualTo(before);
    assertThat(cluster.image.forClients().changedSince(view).changedPartitions()).hasSize(2);
    assertThat(restore(deletion, "t")).as("a retry").isEqualTo(WireError.NONE);
  }

  @Test
  void topicsWithOneNameHaveDistinctStorageNamesInSnapshots() {
    cluster.create("t", 1, 3);
    Command.Deletion first = delete("t");
    cluster.create("t", 2, 3);
    delete("t");
    cluster.create("t", 3, 3);
    delete("t");
    cluster.create("t", 4, 3);

    assertThat(restore(first, "t")).isEqualTo(WireError.TOPIC_ALREADY_EXISTS);
    assertThat(restore(first, "z")).isEqualTo(WireError.NONE);

    ClusterImage loaded =
        ClusterImage.EMPTY.apply(cluster.image.toRecords(), cluster.image.endOffset());
    assertThat(loaded.topics()).containsExactlyElementsOf(cluster.image.topics());
    assertThat(loaded.topics())
        .extracting(TopicImage::storageName)
        .hasSize(4)
        .doesNotHaveDuplicates();
    assertThat(loaded.topicByStorageName("t").map(TopicImage::name)).contains("z");
    assertThat(loaded.partitionCount()).isEqualTo(10);
    assertThat(loaded.forClients().partitionCount()).isEqualTo(5);
  }

  @Test
  void restoredNameFollowsTheRulesOfNewTopics() {
    cluster.create("a.b", 1, 3);
    Command.Deletion deletion = delete("a.b");
    cluster.takeOver(2);
    assertThat(cluster.create("a_b", 1, 3).result().isDone()).isTrue();

    for (String name : List.of("a.b", "../x", "", "__consumer_offsets")) {
      assertThat(restore(deletion, name)).as(name).isEqualTo(WireError.INVALID_TOPIC_EXCEPTION);
    }
    cluster.purgeDeletedTopics();
    assertThat(cluster.create("a.b", 1, 3).result().error())
        .isEqualTo(WireError.INVALID_TOPIC_EXCEPTION);
  }

  @Test
  void delayedPurgeDoesNotEraseRestoredTopic() {
    cluster.create("t", 1, 3);
    Command.Deletion first = delete("t");
    restore(first, "t");
    var purge = new Command.PurgeTopics(List.of(first), Optional.empty());

    assertThat(errorOf(purge)).isEqualTo(WireError.INVALID_REQUEST);
    assertThat(cluster.image.topic("t")).isPresent();

    delete("t");
    assertThat(errorOf(purge)).isEqualTo(WireError.INVALID_REQUEST);
    assertThat(deletedNames()).containsExactly("t");
  }

  @Test
  void protectedTopicCannotBeDeleted() {
    cluster.create("t", 1, 3);
    set("t", "deletion.protection", "true");

    CommandResult.Result result = tryDelete(new Command.TopicRef.ByName("t"));

    assertThat(result.error()).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(result.message().orElseThrow()).contains("deletion.protection=false");
    set("t", "deletion.protection", "false");
    delete("t");
  }

  @Test
  void unprotectedInternalTopicAndTopicWithoutWindowAreErasedImmediately() {
    cluster.create("__consumer_offsets", 1, 3);
    cluster.create("t", 1, 3);
    set("t", "restore.window.ms", "0");

    assertThat(tryDelete(new Command.TopicRef.ByName("__consumer_offsets")).error())
        .isEqualTo(WireError.POLICY_VIOLATION);
    set("__consumer_offsets", "deletion.protection", "false");
    delete("__consumer_offsets");
    delete("t");

    assertThat(cluster.image.topics()).isEmpty();
  }

  @Test
  void creationErasesOldestDeletedTopicsOnlyIfThatMakesRoom() {
    limitTo1000Replicas();
    for (String name : List.of("c", "b", "a")) {
      assertThat(cluster.create(name, 300, 3).result().isDone()).isTrue();
      delete(name);
    }

    assertThat(cluster.create("huge", 1_001, 3).result().error())
        .isEqualTo(WireError.POLICY_VIOLATION);
    var fitting = new Command.NewTopic(cluster.freshId(), "new", 300, 3, List.of(), Map.of());
    var validated =
        (CommandResult.TopicsCreated)
            cluster.execute(new Command.CreateTopics(List.of(fitting), true));
    assertThat(validated.topics().getFirst().result().isDone()).isTrue();
    assertThat(deletedNames()).containsExactly("c", "b", "a");

    assertThat(cluster.create(fitting).result().isDone()).isTrue();
    assertThat(deletedNames()).containsExactly("b", "a");
  }

  @Test
  void creationErasesTheLargestDeletedTopicFirst() {
    limitTo1000Replicas();
    createAndDelete("payroll", 3);
    createAndDelete("test-0", 400);
    createAndDelete("test-1", 400);

    assertThat(cluster.create("test-2", 400, 3).result().isDone()).isTrue();

    assertThat(deletedNames()).containsExactly("payroll", "test-1");
  }

  @Test
  void creationErasesTheAuthorsTopicsFirstAndAuditsEachErasure() {
    limitTo1000Replicas();
    var own = ResourcePattern.prefixed(ResourceType.TOPIC, "test-");
    cluster.execute(
        new Command.CreateAcls(
            List.of(new Acl(own, "User:ann", "*", AclOperation.ALL, PermissionType.ALLOW))));
    createAndDelete("payroll", 500);
    createAndDelete("test-0", 200);
    createAndDelete("test-1", 200);
    var ann = Optional.of(new Author("User:ann", "127.0.0.1"));
    var topic = new Command.NewTopic(cluster.freshId(), "test-2", 200, 3, List.of(), Map.of());

    cluster.execute(new Command.CreateTopics(List.of(topic), false, ann));
    cluster.execute(
        new Command.CreatePartitions(
            List.of(new Command.Growth("test-2", 400, Optional.empty())), false, ann));

    assertThat(deletedNames()).containsExactly("payroll");
    String cause = "no room for topic test-2 of User:ann at 127.0.0.1: ";
    assertThat(cluster.audited)
        .containsExactly(
            cause + "erased the deleted topic test-0", cause + "erased the deleted topic test-1");
  }

  private void createAndDelete(String name, int partitions) {
    assertThat(cluster.create(name, partitions, 3).result().isDone()).isTrue();
    delete(name);
  }

  private void limitTo1000Replicas() {
    cluster.controller =
        new Controller(
            new NodeId(1),
            ControllerSettings.DEFAULTS.withAuthorizer(
                Optional.of(new Authorizer(Set.of(), false))),
            MemoryBudgets.ofHeap(12_000L << 10));
    cluster.step(
        new ControllerEvent.Activated(
            ++cluster.controllerEpoch,
            cluster.image,
            Set.copyOf(TestCluster.nodes(1, 2, 3)),
            TestCluster.CLUSTER_ID,
            cluster.nowMs));
  }
}
