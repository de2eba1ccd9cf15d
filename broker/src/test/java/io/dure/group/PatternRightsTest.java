package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.group.consumer.HeartbeatRequest;
import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.PartitionSet;
import io.dure.group.consumer.TopicRights;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.ClientRights;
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

/** Members that subscribe to all topics by a pattern get those that they may see. */
class PatternRightsTest {
  private static final String ALL_TOPICS = ".*";

  private final List<GroupRecord> log = new ArrayList<>();
  private final Map<String, Integer> epochs = new HashMap<>();
  private final Map<String, Set<String>> assigned = new HashMap<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private GroupShard shard = new GroupShard(GroupSettings.DEFAULTS, new NodeId(1));
  private long nowMs = 1_000;

  PatternRightsTest() {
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

  private static Acl maySee(String topic) {
    return new Acl(
        ResourcePattern.literal(ResourceType.TOPIC, topic),
        "User:ann",
        Acl.ANY_HOST,
        AclOperation.DESCRIBE,
        PermissionType.ALLOW);
  }

  /** The rights of a client by the access lists in the image. */
  private static TopicRights ofAnn() {
    var authorizer = new Authorizer(Set.of(), false);
    return image -> {
      ClientRights rights = authorizer.rightsOf("User:ann", "10.0.0.1", image.acls());
      return topic -> rights.decide(AclOperation.DESCRIBE, ResourceType.TOPIC, topic).allowed();
    };
  }

  private static TopicRights only(String... topics) {
    return _ -> Set.of(topics)::contains;
  }

  /** One heartbeat, which reports what the member was assigned before. */
  private void beat(String member, TopicRights rights) {
    int epoch = epochs.getOrDefault(member, 0);
    var owned = PartitionSet.NONE;
    for (String topic : assigned.getOrDefault(member, Set.of())) {
      owned = owned.plus(PartitionSet.of(image.topic(topic).orElseThrow().id(), 0));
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
            rights);
    nowMs += 100;
    var decision = shard.decide(1, new GroupCommand.ConsumerHeartbeat(request), now());
    log.addAll(decision.records());
    HeartbeatResponse answer =
        ((GroupAnswer.ConsumerHeartbeatAccepted) decision.replies().getFirst().answer()).answer();
    epochs.put(member, answer.memberEpoch());
    answer
        .assignment()
        .ifPresent(partitions -> {
          var names = new TreeSet<String>();
          partitions.topics().forEach(topic -> names.add(image.topic(topic).orElseThrow().name()));
          assigned.put(member, names);
        });
  }

  private void settle(String member, TopicRights rights) {
    for (int i = 0; i < 3; i++) {
      beat(member, rights);
    }
  }

  private void leave(String member) {
    epochs.put(member, -1);
    assigned.remove(member);
    beat(member, only());
  }

  /** Another broker becomes the coordinator and replays the log. */
  private void moveCoordinator() {
    shard = new GroupShard(GroupSettings.DEFAULTS, new NodeId(1));
    log.forEach(shard::apply);
    log.addAll(shard.resume(image, now()).records());
  }

  @Test
  void aPatternMatchesOnlyWhatTheMemberMaySee() {
    settle("a", only("open", "new"));
    assertThat(assigned.get("a")).containsExactly("open");

    create("new", "newer");
    settle("a", only("open", "new"));

    assertThat(assigned.get("a")).containsExactly("new", "open");
  }

  @Test
  void changedAccessListsChangeWhatItMatches() {
    change(new MetadataRecord.AclCreated(maySee("open")));
    settle("a", ofAnn());
    assertThat(assigned.get("a")).containsExactly("open");

    change(new MetadataRecord.AclCreated(maySee("secret")));
    settle("a", ofAnn());
    assertThat(assigned.get("a")).containsExactly("open", "secret");

    change(new MetadataRecord.AclDeleted(maySee("open")));
    settle("a", ofAnn());
    assertThat(assigned.get("a")).containsExactly("secret");
  }

  @Test
  void aNewCoordinatorKeepsTheTopicsUntilItHearsAMember() {
    change(new MetadataRecord.AclCreated(maySee("open")));
    settle("a", only("open", "new"));
    moveCoordinator();

    create("new", "newer");
    assertThat(log).noneMatch(record -> record.toString().contains("newer"));

    settle("a", only("open", "new"));
    assertThat(assigned.get("a")).containsExactly("new", "open");
  }

  @Test
  void withoutAccessListsItNeedNotWait() {
    settle("a", TopicRights.ALL);
    moveCoordinator();

    create("new");

    assertThat(log).anyMatch(record -> record.toString().contains("new"));
  }

  @Test
  void theRightsOfOneMemberDecideUntilItLeaves() {
    settle("a", only("open"));
    for (int i = 0; i < 5; i++) {
      settle("b", only("open", "secret"));
      settle("a", only("open"));
    }
    int settled = epochs.get("a");
    settle("b", only("open", "secret"));
    settle("a", only("open"));
    assertThat(epochs).containsEntry("a", settled).containsEntry("b", settled);

    leave("a");
    settle("b", only("open", "secret"));

    assertThat(assigned.get("b")).containsExactly("open", "secret");
  }
}
