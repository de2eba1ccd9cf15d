package io.dure.broker.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DiskException;
import io.dure.broker.FakeCluster;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.Access;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditTrailTest {
  private final FakeCluster cluster = new FakeCluster();
  private final List<String> log = cluster.audited;
  private long nowMs;
  private String clientId = "test";
  private AuditTrail trail = cluster.audit;
  private final OffsetResets resets = new OffsetResets(() -> nowMs);

  private <Q extends ApiMessage, R extends ApiMessage> FakeReply<R> exchange(
      Changes<Q, R> changes, RequestContext context, Q request, R response) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    var reply = new FakeReply<R>(api, context.version());
    trail.around(changes, (_, _, inner) -> inner.send(response)).handle(request, context, reply);
    return reply;
  }

  private FakeReply<?> deleteGroup(RequestContext context, String id, WireError error) {
    var response = new DeleteGroupsResponseData();
    response.results().add(new DeletableGroupResult().setGroupId(id).setErrorCode(error.code()));
    return exchange(GroupChanges::deleted, context, new DeleteGroupsRequestData(), response);
  }

  private void commit(int generation, long offset) {
    commit("g", generation, offset, WireError.NONE);
  }

  /** Commits the offset for one partition of topic t for each of the results. */
  private void commit(String group, int generation, long offset, WireError... results) {
    var requested = new OffsetCommitRequestTopic().setName("t");
    var committed = new OffsetCommitResponseTopic().setName("t");
    for (int index = 0; index < results.length; index++) {
      requested
          .partitions()
          .add(
              new OffsetCommitRequestPartition()
                  .setPartitionIndex(index)
                  .setCommittedOffset(offset));
      committed
          .partitions()
          .add(
              new OffsetCommitResponsePartition()
                  .setPartitionIndex(index)
                  .setErrorCode(results[index].code()));
    }
    exchange(
        resets,
        cluster.request(2, clientId),
        new OffsetCommitRequestData()
            .setGroupId(group)
            .setGenerationIdOrMemberEpoch(generation)
            .setTopics(List.of(requested)),
        new OffsetCommitResponseData().setTopics(List.of(committed)));
  }

  @Test
  void rejectedChangeIsOmittedAndTimedOutChangeIsMarked() {
    deleteGroup(cluster.request(2), "a", WireError.NONE);
    deleteGroup(cluster.request(2), "b", WireError.NON_EMPTY_GROUP);
    deleteGroup(cluster.request(2), "c", WireError.REQUEST_TIMED_OUT);
    deleteGroup(RequestContext.ofNode((short) 2, cluster.loop), "d", WireError.NONE);

    assertThat(log)
        .containsExactly("deleted group a", "deleted group c (timed out; the outcome is unknown)");
  }

  @Test
  void changesToShareGroupOffsetsAreRecordedByTopic() {
    var alter = new AlterShareGroupOffsetsRequestData().setGroupId("g");
    var altered = new AlterShareGroupOffsetsResponseData();
    var requested = new AlterShareGroupOffsetsRequestTopic().setTopicName("t");
    var results = new AlterShareGroupOffsetsResponseTopic().setTopicName("t");
    for (WireError error : List.of(WireError.UNKNOWN_TOPIC_OR_PARTITION, WireError.NONE)) {
      int index = requested.partitions().size();
      requested
          .partitions()
          .add(
              new AlterShareGroupOffsetsRequestPartition()
                  .setPartitionIndex(index)
                  .setStartOffset(40L + index));
      results
          .partitions()
          .add(
              new AlterShareGroupOffsetsResponsePartition()
                  .setPartitionIndex(index)
                  .setErrorCode(error.code()));
    }
    alter.topics().add(requested);
    altered.responses().add(results);
    var deleted = new DeleteShareGroupOffsetsResponseData();
    deleted.responses().add(new DeleteShareGroupOffsetsResponseTopic().setTopicName("t"));

    exchange(GroupChanges::shareOffsetsReset, cluster.request(0), alter, altered);
    exchange(
        GroupChanges::shareOffsetsDeleted,
        cluster.request(0),
        new DeleteShareGroupOffsetsRequestData().setGroupId("g"),
        deleted);

    assertThat(log)
        .containsExactly(
            "set the offsets of share group g for topic t to {1=41}",
            "deleted the offsets of share group g for topic t");
  }

  @Test
  void commitsOfGroupMembersAreNotRecorded() {
    commit(3, 1);

    assertThat(log).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 61, 600, 3_000})
  void checkpointsOfRestartingConsumerAreRecordedOnlyAtFirst(int intervalSeconds) {
    for (int i = 0; i < 500; i++) {
      clientId = "consumer-g-" + i + "-" + new UUID(i * 0x9E3779B97F4A7C15L, i);
      commit(-1, i);
      nowMs += intervalSeconds * 1_000L;
    }

    assertThat(log)
        .hasSize(11)
        .endsWith(
            "set the offsets of group g for topic t to {0=9}",
            "commits regularly for group g; its further commits are not recorded");
  }

  @Test
  void resetByAnotherClientOrAfterPauseIsRecorded() {
    for (int i = 0; i < 100; i++) {
      commit(-1, 10 + i);
    }
    log.clear();

    clientId = "adminclient-1";
    commit(-1, 1);
    commit(-1, 2);
    clientId = "test";
    nowMs += 3_600_000;
    commit(-1, 3);

    assertThat(log)
        .containsExactly(
            "set the offsets of group g for topic t to {0=1}",
            "set the offsets of group g for topic t to {0=2}",
            "set the offsets of group g for topic t to {0=3}");
  }

  @Test
  void everyResetInTheConsoleIsRecorded() {
    for (int i = 0; i < 30; i++) {
      var request = new OffsetCommitRequestData().setGroupId("g");
      var topic =
          new OffsetCommitResponseTopic()
              .setName("t")
              .setPartitions(List.of(new OffsetCommitResponsePartition()));
      var console =
          RequestContext.ofUser(
              RequestContext.Origin.CONSOLE,
              (short) 2,
              "User:ann",
              "h",
              Access.ALL,
              Allowance.UNLIMITED,
              cluster.loop);
      exchange(resets, console, request, new OffsetCommitResponseData().setTopics(List.of(topic)));
    }

    assertThat(log).hasSize(30);
  }

  @Test
  void resetsOfOnePartitionAtATimeAreAllRecorded() {
    for (int partition = 0; partition < 30; partition++) {
      var results = new WireError[partition + 1];
      Arrays.fill(results, WireError.UNKNOWN_TOPIC_OR_PARTITION);
      results[partition] = WireError.NONE;
      commit("g", -1, 5, results);
    }

    assertThat(log).hasSize(30).endsWith("set the offsets of group g for topic t to {29=5}");
  }

  @Test
  void resetIsRecordedWhenItsRetrySucceeds() {
    for (int i = 0; i < 20; i++) {
      commit("g", -1, 5, WireError.COORDINATOR_LOAD_IN_PROGRESS);
    }
    commit("g", -1, 5, WireError.NONE);

    assertThat(log).containsExactly("set the offsets of group g for topic t to {0=5}");
  }

  @Test
  void retryAfterTimeoutOrPartialRejectionIsRecorded() {
    commit("g", -1, 5, WireError.REQUEST_TIMED_OUT, WireError.REQUEST_TIMED_OUT);
    commit("g", -1, 5, WireError.NONE, WireError.UNKNOWN_TOPIC_OR_PARTITION);
    commit("g", -1, 5, WireError.NONE, WireError.NONE);

    assertThat(log)
        .containsExactly(
            "set the offsets of group g for topic t to {0=5, 1=5} (timed out; the outcome is unknown)",
            "set the offsets of group g for topic t to {0=5}",
            "set the offsets of group g for topic t to {0=5, 1=5}");
  }

  @Test
  void regularCommitsWithRecurringErrorsAreNotRecorded() {
    for (int offset = 0; offset < 100; offset++) {
      commit("g", -1, offset, WireError.NONE, WireError.TOPIC_AUTHORIZATION_FAILED);
      commit("g", -1, offset, WireError.NOT_COORDINATOR, WireError.NOT_COORDINATOR);
    }

    assertThat(log).hasSize(11);
  }

  @Test
  void resetsOfGroupsWithEqualHashCodesAreRecorded() {
    for (int i = 0; i < 20; i++) {
      commit("Aa", -1, 5, WireError.NONE);
    }
    commit("BB", -1, 5, WireError.NONE);

    assertThat(log).endsWith("set the offsets of group BB for topic t to {0=5}");
  }

  @Test
  void responseWaitsForAuditEntry() {
    List<Runnable> writes = new ArrayList<>();
    trail = new AuditTrail((_, changes) -> log.addAll(changes), writes::add);

    FakeReply<?> reply = deleteGroup(cluster.request(2), "a", WireError.NONE);
    assertThat(reply.isOpen()).isTrue();

    writes.forEach(Runnable::run);
    assertThat(reply.isOpen()).isFalse();
    assertThat(log).hasSize(1);
  }

  @Test
  void failedWriteStillResponds() {
    trail =
        new AuditTrail(
            (_, _) -> {
              throw new DiskException("no space left on device");
            },
            Runnable::run);

    assertThat(deleteGroup(cluster.request(2), "a", WireError.NONE).get()).isNotNull();
  }
}
