package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.group.consumer.HeartbeatRequest;
import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.TopicPermissions;
import io.dure.group.member.PartitionSet;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.ClientPermissions;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a pattern subscription matches only the topics that the member is authorized to
 * describe.
 */
class PatternPermissionsTest {
  private static final String ALL_TOPICS = ".*";

  private final List<GroupRecord> log = new ArrayList<>();
  private final Map<String, Integer> epochs = new HashMap<>();
  private final Map<String, Set<String>> assigned = new HashMap<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private GroupShard shard =
      new GroupShard(GroupSettings.DEFAULTS, new NodeId(1), MemoryBudget.unlimited());
  private long nowMs = 1_000;

  PatternPermissionsTest() {
    create("open", "secret");
    shard.resume(image, now());
  }

  private Moment now() {
    return new Moment(nowMs, nowMs);
  }

  private void create(String... names) {
    var records = new ArrayList<MetadataRecord>();
    for (String name : names) {
      var id = new TopicId(new UUID(1, name.hashCode()));
      records.add(new MetadataRecord.TopicCreated(id, name, false));
      records.add(
          new MetadataRecord.PartitionCreated(new PartitionId(id, 0), List.of(new NodeId(1))));
    }
    image = image.apply(records, image.endOffset() + records.size());
    log.addAll(shard.onImage(image, now()).records());
  }

  private void change(MetadataRecord... records) {
    image = image.apply(List.of(records), image.endOffset() + records.length);
    log.addAll(shard.onImage(image, now()).records());
  }

  private static Acl allowDescribe(String topic) {
    return new Acl(
        ResourcePattern.literal(ResourceType.TOPIC, topic),
        "User:ann",
        Acl.ANY_HOST,
        AclOperation.DESCRIBE,
        PermissionType.ALLOW);
  }

  /** Returns the permissions of the user ann according to the ACLs in the image. */
  private static TopicPermissions permissionsOfAnn() {
    var authorizer = new Authorizer(Set.of(), false);
    return image -> {
      ClientPermissions permissions =
          authorizer.permissionsOf("User:ann", "10.0.0.1", image.acls());
      return topic ->
          permissions.decide(AclOperation.DESCRIBE, ResourceType.TOPIC, topic).allowed();
    };
  }

  private static TopicPermissions allowOnly(String... topics) {
    return _ -> Set.of(topics)::contains;
  }

  /** Sends one heartbeat that acknowledges the member's previous assignment. */
  private void heartbeat(String member, TopicPermissions permissions) {
    int epoch = epochs.getOrDefault(member, 0);
    PartitionSet<TopicId> owned = PartitionSet.none();
    for (String topic : assigned.getOrDefault(member, Set.of())) {
      owned = owned.plus(PartitionSets.of(image.topic(topic).orElseThrow().id(), 0));
    }
    boolean joins = epoch == 0;
    var request =
        new HeartbeatRequest(
            "g",
            member,
            epoch,
            "fresh",
            true,
            Optional.empty(),
            Optional.empty(),
            "client",
            "/host",
            joins ? 5_000 : -1,
            Optional.empty(),
            joins ? Optional.of(ALL_TOPICS) : Optional.empty(),
            Optional.empty(),
            Optional.of(owned),
            permissions);
    nowMs += 100;
    var decision = shard.decide(1, new GroupCommand.ConsumerHeartbeat(request), now());
    log.addAll(decision.records());
    HeartbeatResponse response =
        ((GroupResponse.ConsumerHeartbeatAccepted) decision.replies().getFirst().response())
            .response();
    epochs.put(member, response.memberEpoch());
    response
        .assignment()
        .ifPresent(partitions -> {
          var names = new TreeSet<String>();
          partitions.keys().forEach(topic -> names.add(image.topic(topic).orElseThrow().name()));
          assigned.put(member, names);
        });
  }

  private void settle(String member, TopicPermissions permissions) {
    for (int i = 0; i < 3; i++) {
      heartbeat(member, permissions);
    }
  }

  private void leave(String member) {
    epochs.put(member, -1);
    assigned.remove(member);
    heartbeat(member, allowOnly());
  }

  /** Moves the coordinator to another broker, which replays the log. */
  private void moveCoordinator() {
    shard = new GroupShard(GroupSettings.DEFAULTS, new NodeId(1), MemoryBudget.unlimited());
    log.forEach(shard::apply);
    log.addAll(shard.resume(image, now()).records());
  }

  @Test
  void patternMatchesOnlyAuthorizedTopics() {
    settle("a", allowOnly("open", "new"));
    assertThat(assigned.get("a")).containsExactly("open");

    create("new", "newer");
    settle("a", allowOnly("open", "new"));

    assertThat(assigned.get("a")).containsExactly("new", "open");
  }

  @Test
  void aclChangeUpdatesMatchedTopics() {
    change(new MetadataRecord.AclCreated(allowDescribe("open")));
    settle("a", permissionsOfAnn());
    assertThat(assigned.get("a")).containsExactly("open");

    change(new MetadataRecord.AclCreated(allowDescribe("secret")));
    settle("a", permissionsOfAnn());
    assertThat(assigned.get("a")).containsExactly("open", "secret");

    change(new MetadataRecord.AclDeleted(allowDescribe("open")));
    settle("a", permissionsOfAnn());
    assertThat(assigned.get("a")).containsExactly("secret");
  }

  @Test
  void newCoordinatorKeepsMatchedTopicsUntilNextHeartbeat() {
    change(new MetadataRecord.AclCreated(allowDescribe("open")));
    settle("a", allowOnly("open", "new"));
    moveCoordinator();

    create("new", "newer");
    assertThat(log).noneMatch(record -> record.toString().contains("newer"));

    settle("a", allowOnly("open", "new"));
    assertThat(assigned.get("a")).containsExactly("new", "open");
  }

  @Test
  void newCoordinatorMatchesImmediatelyWithoutAcls() {
    settle("a", TopicPermissions.ALL);
    moveCoordinator();

    create("new");

    assertThat(log).anyMatch(record -> record.toString().contains("new"));
  }

  @Test
  void permissionsOfFirstMemberApplyUntilItLeaves() {
    settle("a", allowOnly("open"));
    for (int i = 0; i < 5; i++) {
      settle("b", allowOnly("open", "secret"));
      settle("a", allowOnly("open"));
    }
    int settled = epochs.get("a");
    settle("b", allowOnly("open", "secret"));
    settle("a", allowOnly("open"));
    assertThat(epochs).containsEntry("a", settled).containsEntry("b", settled);

    leave("a");
    settle("b", allowOnly("open", "secret"));

    assertThat(assigned.get("b")).containsExactly("open", "secret");
  }
}
