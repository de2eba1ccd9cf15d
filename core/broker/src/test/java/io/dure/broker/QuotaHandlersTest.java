package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.fetch.FetchHandler;
import io.dure.broker.forward.ForwardingHandler;
import io.dure.broker.produce.ProduceHandler;
import io.dure.broker.quota.QuotaKind;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.RecordChecks;
import io.dure.broker.topic.CreatePartitionsApi;
import io.dure.broker.topic.CreateTopicsApi;
import io.dure.broker.topic.DeleteTopicsApi;
import io.dure.broker.topic.TopicCreation;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudgets;
import io.dure.runtime.clients.ClientTable;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the responses to clients that exceed their quotas. */
class QuotaHandlersTest {
  private final FakeCluster cluster = new FakeCluster();
  private final FakePartitions partitions = new FakePartitions();
  private final FetchHandler fetches =
      new FetchHandler(
          cluster, partitions, BrokerParts.SETTINGS, MemoryBudgets.ofHeap(1 << 30), new FakeRng());

  private <Q extends ApiMessage, R extends ApiMessage> R send(
      ApiKeys api, Handler<Q, R> handler, Q request, int version) {
    var reply = new FakeReply<R>(api, version);
    handler.handle(request, cluster.request(version), reply);
    cluster.loop.turn();
    return reply.get();
  }

  // ---- records

  @Test
  void producerOverQuotaIsThrottled() {
    var handler =
        new ProduceHandler(
            cluster,
            partitions,
            BrokerParts.SETTINGS,
            BrokerParts.closedVerifier(),
            new ClientTable(MemoryBudget.unlimited(), cluster::nowMs),
            BrokerParts.DIRECT_VALIDATION,
            new RecordChecks());
    cluster.limit(QuotaKind.PRODUCE, 10);

    ProduceResponseData first =
        send(ApiKeys.PRODUCE, handler, new ProduceRequestData().setAcks((short) -1), 9);
    ProduceResponseData second =
        send(ApiKeys.PRODUCE, handler, new ProduceRequestData().setAcks((short) -1), 9);

    assertThat(first.throttleTimeMs()).isZero();
    assertThat(second.throttleTimeMs()).isEqualTo(9_000);
    assertThat(cluster.pausedMs).isEqualTo(9_000);
  }

  private FetchResponseData fetch(TopicId topic, int sessionId, int epoch, long offset) {
    var of = new FetchTopic().setTopicId(Ids.wire(topic));
    of.partitions()
        .add(
            new FetchPartition()
                .setPartition(0)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(10_000));
    return send(
        ApiKeys.FETCH,
        fetches,
        new FetchRequestData()
            .setSessionId(sessionId)
            .setSessionEpoch(epoch)
            .setMinBytes(1)
            .setMaxBytes(10_000)
            .setTopics(List.of(of)),
        17);
  }

  @Test
  void throttledConsumerGetsNoRecordsAndKeepsSession() {
    TopicId topic = cluster.topic("t", 1);
    partitions.lead(new PartitionId(topic, 0), 5);
    cluster.limit(QuotaKind.FETCH, 0.5);

    FetchResponseData first = fetch(topic, 0, 0, 0);
    int session = first.sessionId();
    assertThat(first.responses()).hasSize(1);
    assertThat(first.throttleTimeMs()).isEqualTo(9_000);

    FetchResponseData tooEarly = fetch(topic, session, 1, 0);
    assertThat(tooEarly.responses()).isEmpty();
    assertThat(tooEarly.errorCode()).isZero();
    assertThat(tooEarly.throttleTimeMs()).isEqualTo(9_000);

    cluster.loop.advance(9_000);
    FetchResponseData later = fetch(topic, session, 2, 0);
    assertThat(later.errorCode()).isZero();
    assertThat(later.responses()).hasSize(1);
  }

  /** The client then starts a new session, as it does with Kafka. */
  @Test
  void throttledInitialFetchCreatesNoSession() {
    TopicId topic = cluster.topic("t", 1);
    partitions.lead(new PartitionId(topic, 0), 5);
    cluster.limit(QuotaKind.FETCH, 0.5);
    fetch(topic, 0, 0, 0);

    FetchResponseData withheld = fetch(topic, 0, 0, 0);

    assertThat(withheld.sessionId()).isZero();
    assertThat(withheld.responses()).isEmpty();
    assertThat(withheld.throttleTimeMs()).isPositive();
  }

  // ---- partitions

  private CreateTopicsResponseData create(int version, boolean dryRun, String... names) {
    var request = new CreateTopicsRequestData().setValidateOnly(dryRun);
    for (String name : names) {
      request
          .topics()
          .add(
              new CreatableTopic()
                  .setName(name)
                  .setNumPartitions(30)
                  .setReplicationFactor((short) 1));
    }
    var api = ForwardingHandler.of(new CreateTopicsApi(new FakeRng()), cluster);
    return send(ApiKeys.CREATE_TOPICS, api, request, version);
  }

  private static WireError error(CreateTopicsResponseData response, String topic) {
    return WireError.of(response.topics().find(topic).errorCode());
  }

  @Test
  void createTopicsOverQuotaIsRejected() {
    RealController.attach(cluster);
    cluster.limit(QuotaKind.PARTITIONS, 2);
    create(7, true, "dry");

    CreateTopicsResponseData response = create(7, false, "a", "b");

    assertThat(error(response, "a")).isEqualTo(WireError.NONE);
    assertThat(error(response, "b")).isEqualTo(WireError.THROTTLING_QUOTA_EXCEEDED);
    assertThat(response.topics().find("b").errorMessage())
        .isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED.message());
    assertThat(response.throttleTimeMs()).isEqualTo(4_000);
    assertThat(cluster.image().topic("b")).isEmpty();
    assertThat(cluster.pausedMs).isEqualTo(4_000);

    cluster.loop.advance(4_000);
    assertThat(error(create(7, false, "b"), "b")).isEqualTo(WireError.NONE);
  }

  @Test
  void olderCreateTopicsVersionIsThrottledButNotRejected() {
    RealController.attach(cluster);
    cluster.limit(QuotaKind.PARTITIONS, 2);

    CreateTopicsResponseData response = create(5, false, "a", "b");

    assertThat(error(response, "b")).isEqualTo(WireError.NONE);
    assertThat(response.throttleTimeMs()).isEqualTo(19_000);
  }

  @Test
  void failedCreationDoesNotCountTowardQuota() {
    RealController.attach(cluster);
    cluster.limit(QuotaKind.PARTITIONS, 2);

    assertThat(error(create(7, false, "wrong name"), "wrong name"))
        .isEqualTo(WireError.INVALID_TOPIC_EXCEPTION);
    assertThat(error(create(7, false, "a"), "a")).isEqualTo(WireError.NONE);
  }

  @Test
  void autoCreatedTopicsCountTowardQuota() {
    RealController.attach(cluster);
    cluster.limit(QuotaKind.PARTITIONS, 2);
    create(7, false, "a");
    var creation = new TopicCreation(cluster, BrokerParts.SETTINGS, new FakeRng(), cluster.audit);

    creation.create(
        Set.of("b", "__consumer_offsets"), cluster.nowMs() + 100, cluster.request(9), () -> {});
    cluster.loop.turn();

    assertThat(cluster.image().topic("b")).isEmpty();
    assertThat(cluster.image().topic("__consumer_offsets")).isPresent();
  }

  @Test
  void createPartitionsOverQuotaIsRejected() {
    cluster.topic("a", 10);
    cluster.topic("b", 10);
    RealController.attach(cluster);
    cluster.limit(QuotaKind.PARTITIONS, 2);
    var request = new CreatePartitionsRequestData();
    request
        .topics()
        .add(new CreatePartitionsTopic().setName("a").setCount(40).setAssignments(null));
    request
        .topics()
        .add(new CreatePartitionsTopic().setName("b").setCount(11).setAssignments(null));

    CreatePartitionsResponseData response =
        send(
            ApiKeys.CREATE_PARTITIONS,
            ForwardingHandler.of(new CreatePartitionsApi(), cluster),
            request,
            3);

    assertThat(response.results())
        .extracting(result -> WireError.of(result.errorCode()))
        .containsExactly(WireError.NONE, WireError.THROTTLING_QUOTA_EXCEEDED);
    assertThat(response.throttleTimeMs()).isEqualTo(4_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6})
  void deletedPartitionsCountTowardQuota(int version) {
    TopicId first = cluster.topic("a", 30);
    cluster.topic("b", 1);
    RealController.attach(cluster);
    cluster.limit(QuotaKind.PARTITIONS, 2);
    var request = new DeleteTopicsRequestData().setTimeoutMs(1_000);
    if (version < 6) {
      request.setTopicNames(List.of("a", "b"));
    } else {
      request.topics().add(new DeleteTopicState().setName(null).setTopicId(Ids.wire(first)));
      request.topics().add(new DeleteTopicState().setName("b").setTopicId(Uuid.ZERO_UUID));
    }

    DeleteTopicsResponseData response =
        send(
            ApiKeys.DELETE_TOPICS,
            ForwardingHandler.of(new DeleteTopicsApi(), cluster),
            request,
            version);

    assertThat(cluster.image().topic("a").isPresent()).isFalse();
    assertThat(cluster.image().topic("b").isPresent()).isEqualTo(version > 4);
    assertThat(response.responses().find("b").errorCode())
        .isEqualTo(version > 4 ? WireError.THROTTLING_QUOTA_EXCEEDED.code() : 0);
    assertThat(response.throttleTimeMs()).isEqualTo(version > 4 ? 4_000 : 4_500);
  }
}
