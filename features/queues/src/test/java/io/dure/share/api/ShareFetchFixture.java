package io.dure.share.api;

import io.dure.base.PartitionId;
import io.dure.broker.BrokerParts;
import io.dure.broker.FakeCluster;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.Ids;
import io.dure.broker.request.RequestContext;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudgets;
import io.dure.memory.SmallBudgets;
import io.dure.metadata.FeatureLevel;
import io.dure.share.core.ShareDefaults;
import io.dure.wire.ConnectionSignals;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The share fetch handlers of broker 1, which leads partitions 0, 3 and 6 of {@code orders}.
 * Requests are from member {@code a} of group {@code workers}.
 */
abstract class ShareFetchFixture {
  static final int WAIT_MS = 500;
  static final int MAX_SESSIONS = 20;
  static final int ACCEPT = 1;
  static final int RENEW = 4;

  final FakeCluster cluster = new FakeCluster();
  final FakeDeliveries deliveries = new FakeDeliveries();
  final Uuid orders = Ids.wire(cluster.topic("orders", 7));
  final Connection connection = new Connection();
  final MemoryBudgets memory = SmallBudgets.of(Budget.FETCH_SESSIONS, 20_000);
  final Map<PartitionId, Long> fetchedBytes = new HashMap<>();
  private final ShareFetchApis apis =
      new ShareFetchApis(
          cluster,
          deliveries,
          (id, bytes) -> fetchedBytes.merge(id, bytes, Long::sum),
          new ShareDefaults(
              Map.of("group.share.max.share.sessions", Integer.toString(MAX_SESSIONS))),
          BrokerParts.SETTINGS,
          memory,
          cluster.loop);

  ShareFetchFixture() {
    cluster.write(FeatureLevel.SHARE_GROUPS.record());
  }

  final class Connection implements ConnectionSignals {
    private final Map<String, Runnable> atEnd = new HashMap<>();
    Runnable awaited = () -> {};
    long pausedMs;
    long allowedIdleMs;

    @Override
    public void allowIdle(long ms) {
      allowedIdleMs = ms;
    }

    /** Handles the request without running the tasks that it posts. */
    FakeReply<ShareFetchResponseData> submit(ShareFetchRequestData request) {
      var reply = new FakeReply<ShareFetchResponseData>(ApiKeys.SHARE_FETCH, 2);
      apis.fetch(request, context(), reply);
      return reply;
    }

    FakeReply<ShareFetchResponseData> send(ShareFetchRequestData request) {
      FakeReply<ShareFetchResponseData> reply = submit(request);
      cluster.loop.turn();
      return reply;
    }

    FakeReply<ShareAcknowledgeResponseData> send(ShareAcknowledgeRequestData request) {
      var reply = new FakeReply<ShareAcknowledgeResponseData>(ApiKeys.SHARE_ACKNOWLEDGE, 2);
      apis.acknowledge(request, context(), reply);
      cluster.loop.turn();
      return reply;
    }

    /** Returns the top-level error of a fetch that waits as long as it needs to. */
    WireError errorOf(ShareFetchRequestData request) {
      FakeReply<ShareFetchResponseData> reply = send(request);
      cluster.loop.advance(WAIT_MS);
      return WireError.of(reply.get().errorCode());
    }

    /** Opens a session without acquiring records. The next epoch is 1. */
    void open(int... partitions) {
      send(fetch(0, partitions).setMaxRecords(0));
    }

    void close() {
      awaited.run();
      atEnd.values().forEach(Runnable::run);
    }

    private RequestContext context() {
      RequestContext it = cluster.request(2);
      return new RequestContext(
          RequestContext.Origin.CLIENT,
          it.version(),
          it.clientId(),
          it.clientHost(),
          it.clientPort(),
          it.principal(),
          it.access(),
          cluster.quotas().of(it.principal(), it.clientId(), 100, this),
          it.software(),
          it.arrivedAt(),
          this,
          it.loop());
    }

    @Override
    public void whenClosed(String name, Runnable then) {
      atEnd.put(name, then);
    }

    @Override
    public void whenAwaited(Runnable then) {
      awaited = then;
    }

    @Override
    public long pause(long ms) {
      pausedMs += ms;
      return ms;
    }

    @Override
    public void closeAfterResponses() {}

    @Override
    public boolean tryPromptRefresh(long failureMs) {
      return false;
    }
  }

  ShareFetchRequestData fetch(int epoch, int... partitions) {
    var topic = new FetchTopic().setTopicId(orders);
    for (int index : partitions) {
      topic.partitions().add(new FetchPartition().setPartitionIndex(index));
    }
    var request =
        new ShareFetchRequestData()
            .setGroupId("workers")
            .setMemberId("a")
            .setShareSessionEpoch(epoch)
            .setMaxWaitMs(WAIT_MS)
            .setMinBytes(1)
            .setMaxRecords(10)
            .setBatchSize(5);
    request.topics().add(topic);
    return request;
  }

  /** Returns a fetch that acknowledges offsets 0 to 9 of partition 0. */
  ShareFetchRequestData fetchAcknowledging(int epoch, int type) {
    ShareFetchRequestData request = fetch(epoch, 0);
    request
        .topics()
        .find(orders)
        .partitions()
        .find(0)
        .acknowledgementBatches()
        .add(
            new ShareFetchRequestData.AcknowledgementBatch()
                .setLastOffset(9)
                .setAcknowledgeTypes(List.of((byte) type)));
    return request;
  }

  ShareAcknowledgeRequestData acknowledge(
      int epoch, int partition, ShareAcknowledgeRequestData.AcknowledgementBatch... batches) {
    var topic = new AcknowledgeTopic().setTopicId(orders);
    topic
        .partitions()
        .add(
            new AcknowledgePartition()
                .setPartitionIndex(partition)
                .setAcknowledgementBatches(List.of(batches)));
    var request =
        new ShareAcknowledgeRequestData()
            .setGroupId("workers")
            .setMemberId("a")
            .setShareSessionEpoch(epoch);
    request.topics().add(topic);
    return request;
  }

  static ShareAcknowledgeRequestData.AcknowledgementBatch batch(
      long first, long last, int... types) {
    return new ShareAcknowledgeRequestData.AcknowledgementBatch()
        .setFirstOffset(first)
        .setLastOffset(last)
        .setAcknowledgeTypes(IntStream.of(types).mapToObj(type -> (byte) type).toList());
  }

  static List<PartitionData> partitions(FakeReply<ShareFetchResponseData> reply) {
    return reply.get().responses().stream().flatMap(it -> it.partitions().stream()).toList();
  }

  /** Describes each partition of the response by its error or the number of its records. */
  static List<String> summary(FakeReply<ShareFetchResponseData> reply) {
    return partitions(reply).stream()
        .map(it ->
            it.partitionIndex()
                + ": "
                + (it.errorCode() != 0
                    ? WireError.of(it.errorCode()).name()
                    : Integer.toString(it.records().sizeInBytes() / FakeDeliveries.RECORD_BYTES)))
        .toList();
  }
}
