package io.dure.share.api;

import static io.dure.share.api.QueueFixture.onGroup;
import static io.dure.share.api.QueueFixture.onTopic;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.FakeCluster;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.FakeReply;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.rpc.ShareStatus;
import io.dure.rpc.ShareSummary;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class DescribeShareGroupOffsetsHandlerTest {
  private final QueueFixture fixture = new QueueFixture();
  private final FakeCluster cluster = fixture.cluster;

  /** Requests partition 0 of each topic, or all partitions if there are no topics. */
  private static DescribeShareGroupOffsetsRequestGroup group(String id, String... topics) {
    List<DescribeShareGroupOffsetsRequestTopic> named =
        Stream.of(topics)
            .map(it ->
                new DescribeShareGroupOffsetsRequestTopic()
                    .setTopicName(it)
                    .setPartitions(List.of(0)))
            .toList();
    return new DescribeShareGroupOffsetsRequestGroup()
        .setGroupId(id)
        .setTopics(named.isEmpty() ? null : named);
  }

  /** Returns a line for each group, followed by its partitions with start offset and lag. */
  private List<String> describe(int version, DescribeShareGroupOffsetsRequestGroup... groups) {
    var reply =
        new FakeReply<DescribeShareGroupOffsetsResponseData>(
            ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, version);
    new DescribeShareGroupOffsetsHandler(cluster, fixture.reports)
        .handle(
            new DescribeShareGroupOffsetsRequestData().setGroups(List.of(groups)),
            cluster.request(version),
            reply);
    cluster.loop.turn();
    List<String> lines = new ArrayList<>();
    for (var group : reply.get().groups()) {
      lines.add(group.groupId() + " " + WireError.of(group.errorCode()));
      for (var topic : group.topics()) {
        for (var it : topic.partitions()) {
          lines.add(
              "%s-%d %d %d %s"
                  .formatted(
                      topic.topicName(),
                      it.partitionIndex(),
                      it.startOffset(),
                      it.lag(),
                      WireError.of(it.errorCode())));
        }
      }
    }
    return lines;
  }

  @Test
  void allPartitionsAreListedOnceWithStartOffsetAndLag() {
    fixture.stored.put(fixture.partition(1), Optional.empty());
    fixture.silent.add(3);

    assertThat(describe(1, group("workers"), group("workers")))
        .containsExactly(
            "workers NONE",
            "jobs-0 10 55 NONE",
            "jobs-1 -1 -1 NONE",
            "jobs-2 10 -1 LEADER_NOT_AVAILABLE");
    assertThat(describe(0, group("workers"))).hasSize(4);
  }

  @Test
  void partitionWithoutStateHasALagIfTheGroupStartsAtTheBeginning() {
    fixture.logStart = 10;
    fixture.stored.put(fixture.partition(1), Optional.empty());
    cluster.write(
        new MetadataRecord.ConfigChanged(
            ConfigResource.group("workers"), "share.auto.offset.reset", Optional.of("earliest")));

    assertThat(describe(1, group("workers"))).contains("jobs-0 10 55 NONE", "jobs-1 10 90 NONE");
  }

  @Test
  void loadedEmptyPartitionHasAnOffsetOnlyAfterAReset() {
    fixture.logEnd = 0;
    var reset = new ShareStatus(ShareSummary.at(0), 0, List.of(), Optional.empty());
    fixture.loaded.put(fixture.partition(0), reset);
    fixture.loaded.put(fixture.partition(1), reset.withChoseStart(true));

    assertThat(describe(1, group("workers"))).contains("jobs-0 0 0 NONE", "jobs-1 -1 -1 NONE");
  }

  @Test
  void unknownGroupsAndTopicsHaveNoOffsets() {
    assertThat(describe(1, group("a"), group("b", "jobs"), group("workers", "other")))
        .containsExactly(
            "a NONE", "b NONE", "jobs-0 -1 -1 NONE", "workers NONE", "other-0 -1 -1 NONE");
  }

  @Test
  void deniedTopicsAreOmittedUnlessRequestedByName() {
    cluster.access = FakeAccess.of(onGroup(AclOperation.DESCRIBE));
    assertThat(describe(1, group("workers"), group("a")))
        .containsExactly("workers NONE", "a GROUP_AUTHORIZATION_FAILED");
    assertThat(describe(1, group("workers", "jobs")))
        .containsExactly("workers NONE", "jobs-0 -1 -1 TOPIC_AUTHORIZATION_FAILED");

    cluster.access = FakeAccess.of(onGroup(AclOperation.DESCRIBE), onTopic(AclOperation.DESCRIBE));
    assertThat(describe(1, group("workers", "other", "jobs")))
        .containsExactly(
            "workers NONE", "jobs-0 10 55 NONE", "other-0 -1 -1 TOPIC_AUTHORIZATION_FAILED");
  }
}
