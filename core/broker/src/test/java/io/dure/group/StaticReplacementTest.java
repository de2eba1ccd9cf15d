package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.group.consumer.HeartbeatRequest;
import io.dure.group.consumer.TopicPermissions;
import io.dure.group.member.PartitionSet;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The replacement of a static member of a KIP-848 group, of which only a part is committed. */
class StaticReplacementTest {
  private static final TopicId T = new TopicId(new UUID(3, 3));
  private static final NodeId SELF = new NodeId(1);
  private static final Optional<String> INSTANCE = Optional.of("instance");
  private static final ClusterImage IMAGE =
      ClusterImage.EMPTY.apply(
          List.of(
              new MetadataRecord.TopicCreated(T, "t", false),
              new MetadataRecord.PartitionCreated(new PartitionId(T, 0), List.of(SELF)),
              new MetadataRecord.PartitionCreated(new PartitionId(T, 1), List.of(SELF))),
          3);

  private final List<GroupRecord> log = new ArrayList<>();
  private GroupShard shard = loaded(List.of());

  private static GroupShard loaded(List<GroupRecord> records) {
    var shard = new GroupShard(GroupSettings.DEFAULTS, SELF, MemoryBudget.unlimited());
    records.forEach(shard::apply);
    shard.resume(IMAGE, new Moment(0, 0));
    return shard;
  }

  private void heartbeat(String member, int epoch, Optional<String> instance, long nowMs) {
    var request =
        new HeartbeatRequest(
            "g",
            member,
            epoch,
            "fresh",
            true,
            instance,
            Optional.empty(),
            "client",
            "/host",
            epoch == 0 ? 5_000 : -1,
            Optional.of(Set.of("t")),
            Optional.empty(),
            Optional.empty(),
            Optional.of(PartitionSet.none()),
            TopicPermissions.ALL);
    var command = new GroupCommand.ConsumerHeartbeat(request);
    log.addAll(shard.decide(1, command, new Moment(nowMs, nowMs)).records());
  }

  @Test
  void noPrefixLeavesAPartitionWithoutAMember() {
    heartbeat("former", 0, INSTANCE, 0);
    heartbeat("other", 0, Optional.empty(), 2_000);
    heartbeat("former", -2, INSTANCE, 2_000);
    int start = log.size();
    heartbeat("successor", 0, INSTANCE, 2_000);
    assertThat(log.size()).isGreaterThan(start + 5);

    for (int end = start; end <= log.size(); end++) {
      shard = loaded(log.subList(0, end));
      var decision = shard.decide(1, new GroupCommand.ConsumerDescribe("g"), new Moment(0, 0));
      var group = (GroupResponse.ConsumerDescribed) decision.replies().getFirst().response();

      assertThat(
              group.members().stream()
                  .map(it -> group.targets().getOrDefault(it.id(), PartitionSet.none()))
                  .flatMap(it -> it.partitionsOf(T).stream()))
          .as("%d records", end)
          .containsExactlyInAnyOrder(0, 1);
    }
  }
}
