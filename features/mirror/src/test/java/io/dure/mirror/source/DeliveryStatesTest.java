package io.dure.mirror.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.broker.FakeLoop;
import io.dure.broker.group.DeliveryStateField;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.link.SourceResult;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.rpc.ShareRequest.OfferedState;
import io.dure.rpc.ShareSummary;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** Tests how the delivery states of a source's share groups are read. */
class DeliveryStatesTest {
  private static final SourcePartition JOBS = new SourcePartition("jobs", 0);
  private static final DeliveryState STATE =
      new DeliveryState(
          Optional.of(new ShareSummary(1, 9, 1, 0, 0, Optional.empty(), 0, 0)),
          List.of(new SharePage(0, Long.MAX_VALUE, ByteBuffer.allocate(100))),
          List.of(new TopicId(new UUID(1, 1))));

  private final FakeLoop loop = new FakeLoop();
  private final ScriptedLink link = new ScriptedLink(loop);
  private DeliveryState offered = STATE;

  /** The source describes only the first group of each request. */
  private ApiMessage describe(ScriptedLink.Sent sent) {
    var request = (DescribeShareGroupOffsetsRequestData) sent.body();
    var partition = new DescribeShareGroupOffsetsResponsePartition().setStartOffset(1).setLag(1);
    if (DeliveryStateField.isRequested(request)) {
      DeliveryStateField.put(partition, new OfferedState(offered, true));
    }
    var topic =
        new DescribeShareGroupOffsetsResponseTopic()
            .setTopicName("jobs")
            .setPartitions(List.of(partition));
    var group =
        new DescribeShareGroupOffsetsResponseGroup()
            .setGroupId(request.groups().getFirst().groupId())
            .setTopics(List.of(topic));
    return new DescribeShareGroupOffsetsResponseData().setGroups(List.of(group));
  }

  private List<SourceResult<Source.GroupOffsets>> read(Optional<Long> maxStateBytes) {
    List<String> ids = List.of("a", "b", "c");
    var coordinators =
        ids.stream()
            .map(it ->
                new FindCoordinatorResponseData.Coordinator()
                    .setKey(it)
                    .setHost("127.0.0.1")
                    .setPort(2))
            .toList();
    link.on(
        ApiKeys.FIND_COORDINATOR,
        _ -> new FindCoordinatorResponseData().setCoordinators(coordinators));
    link.on(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, this::describe);
    List<SourceResult<Source.GroupOffsets>> results = new ArrayList<>();
    new Sources((_, _) -> link, loop, MirrorTiming.DEFAULTS)
        .open(ScriptedLink.ADDRESS)
        .groupOffsets(
            ids.stream().map(it -> new Source.Group(it, "share", false)).toList(),
            Optional.empty(),
            maxStateBytes,
            it -> results.addAll(it.values()));
    loop.advance(100);
    return results;
  }

  @Test
  void groupsAfterTheEndOfAResponseAreRequestedAgainWithinTheBudget() {
    var whole = new OfferedState(STATE, true);
    var start = new OfferedState(DeliveryState.at(1).leaving(STATE.topics().getFirst()), false);
    assertThat(read(Optional.of(2 * STATE.sizeBytes())))
        .map(it -> it.orElseThrow().states().get(JOBS))
        .containsExactly(whole, whole, start);
  }

  @Test
  void statesAreReadOnlyOnRequest() {
    assertThat(read(Optional.empty()))
        .hasSize(3)
        .allMatch(it -> it.orElseThrow().states().isEmpty());
  }

  @Test
  void stateWithoutASummaryFailsItsGroup() {
    offered = DeliveryState.at(-1);
    assertThat(read(Optional.of(1_000L)))
        .hasSize(3)
        .allMatch(SourceResult.Failed.class::isInstance);
  }
}
