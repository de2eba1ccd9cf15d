package io.dure.broker.fetch;

import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Ids;
import io.dure.broker.request.LeaderHints;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.TopicAccess;
import io.dure.log.segment.LogSlice;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.wire.WireError;
import io.dure.wire.WireRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Builds a fetch response in the version of the request, using a single cluster image. Confined to
 * the connection's event loop.
 *
 * <p>A Java consumer's fetch that was waiting when the leadership moved gets no leader hint. The
 * KIP-848 consumer applies a hint in its background thread, and its position then needs a
 * validation that only {@code poll} starts. Until then, {@code commitSync()} and {@code close()}
 * omit the partition without an error. Without the hint, the position stays valid, and the consumer
 * finds the leader in its next {@code poll}, at the cost of one request.
 */
final class FetchResponseBuilder {
  private static final short FIRST_VERSION_WITH_STORAGE_ERROR = 6;
  private static final short FIRST_VERSION_WITH_CURRENT_LEADER = 12;
  private static final short FIRST_VERSION_WITH_TOPIC_IDS = 13;
  private static final short FIRST_VERSION_WITH_ENDPOINTS = 16;

  private final short version;
  private final boolean isJavaConsumer;
  private final ClusterImage image;
  private final Isolation isolation;
  private final TopicAccess readable;
  private final LeaderHints hints;

  /**
   * @param readable the topics that the client may read
   */
  FetchResponseBuilder(
      RequestContext context, Cluster cluster, Isolation isolation, TopicAccess readable) {
    this.version = context.version();
    this.isJavaConsumer = context.software().isJava();
    this.image = cluster.image();
    this.isolation = isolation;
    this.readable = readable;
    this.hints = new LeaderHints(cluster, image, context.arrivedAt());
  }

  /**
   * Returns the partition to read for a key, or empty if it does not exist or the client is not
   * authorized to read it.
   */
  Optional<PartitionId> partition(FetchItem.Key key) {
    Optional<TopicImage> topic = topic(key);
    return topic
        .filter(t ->
            key.partition() >= 0
                && key.partition() < t.partitions().size()
                && readable.allows(t.name()))
        .map(t -> new PartitionId(t.id(), key.partition()));
  }

  /** Returns the result for a partition that was not read. */
  PartitionData unread(FetchItem.Key key) {
    return rejected(key, unreadError(key)).setAbortedTransactions(List.of());
  }

  /**
   * Returns the error for a partition that was not read. The error does not reveal to an
   * unauthorized client whether the topic exists.
   */
  private WireError unreadError(FetchItem.Key key) {
    Optional<TopicImage> topic = topic(key);
    if (topic.isEmpty() && version >= FIRST_VERSION_WITH_TOPIC_IDS) {
      return WireError.UNKNOWN_TOPIC_ID;
    }
    return readable.allows(topic.isPresent() ? topic.get().name() : key.topic())
        ? WireError.UNKNOWN_TOPIC_OR_PARTITION
        : WireError.TOPIC_AUTHORIZATION_FAILED;
  }

  PartitionData rejected(FetchItem.Key key, WireError error) {
    return empty(key, FetchResponse.INVALID_HIGH_WATERMARK, FetchResponse.INVALID_LOG_START_OFFSET)
        .setErrorCode(forConsumer(error).code());
  }

  /**
   * Replaces the errors that Kafka does not send in this version of the response, and that clients
   * would report to the application, with one that all of them retry.
   */
  private WireError forConsumer(WireError error) {
    boolean isUnexpected =
        error == WireError.OFFSET_NOT_AVAILABLE
            || (error == WireError.KAFKA_STORAGE_ERROR
                && version < FIRST_VERSION_WITH_STORAGE_ERROR);
    return isUnexpected ? WireError.NOT_LEADER_OR_FOLLOWER : error;
  }

  /**
   * Returns true if this error does not redirect the consumer to another broker. In that case the
   * consumer retries on this node immediately, until either its metadata or this node's metadata is
   * updated.
   */
  boolean lacksRedirect(ReadOutcome.Rejected rejected) {
    return switch (rejected.error()) {
      case UNKNOWN_LEADER_EPOCH, OFFSET_NOT_AVAILABLE, KAFKA_STORAGE_ERROR, CORRUPT_MESSAGE -> true;
      case NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH ->
          version < FIRST_VERSION_WITH_ENDPOINTS || rejected.where().isEmpty();
      default -> false;
    };
  }

  /**
   * @param withRecords whether the records still fit into the response
   * @param hasWaited whether the fetch has waited for records of this partition
   */
  PartitionData of(FetchItem.Key key, ReadOutcome outcome, boolean withRecords, boolean hasWaited) {
    return switch (outcome) {
      case ReadOutcome.Found f -> {
        PartitionData data =
            empty(key, f.highWatermark(), f.logStart()).setLastStableOffset(f.lastStable());
        LogSlice slice = f.slice();
        boolean records = withRecords && slice.sizeBytes() > 0;
        if (isolation == Isolation.READ_COMMITTED) {
          data.setAbortedTransactions(records ? aborted(f) : List.of());
        }
        if (records) {
          WireRecords.put(data, slice.file(), slice.position(), slice.sizeBytes());
        }
        yield data;
      }
      case ReadOutcome.Loading l -> {
        var none =
            new ReadOutcome.Found(
                LogSlice.emptyAt(l.offset()),
                l.highWatermark(),
                l.logStart(),
                l.lastStable(),
                List.of());
        yield of(key, none, false, hasWaited);
      }
      case ReadOutcome.PreferredReplica n ->
          empty(key, n.highWatermark(), n.logStart())
              .setLastStableOffset(n.lastStable())
              .setPreferredReadReplica(n.follower().value());
      case ReadOutcome.Diverged d ->
          empty(key, d.highWatermark(), d.logStart())
              .setLastStableOffset(d.lastStable())
              .setDivergingEpoch(
                  new EpochEndOffset()
                      .setEpoch(d.common().lastEpoch())
                      .setEndOffset(d.common().end()));
      case ReadOutcome.Rejected r -> {
        PartitionData data = rejected(key, r.error());
        // A Java consumer that receives a hint between two polls omits the partition from its
        // commits until the next poll, which never comes if it is closed. Its retry gets the hint.
        if (version >= FIRST_VERSION_WITH_CURRENT_LEADER && !(hasWaited && isJavaConsumer)) {
          hints
              .leaderFor(r.error(), r.where())
              .ifPresent(leader ->
                  data.setCurrentLeader(
                      new LeaderIdAndEpoch()
                          .setLeaderId(leader.leader().value())
                          .setLeaderEpoch(leader.epoch())));
        }
        yield data;
      }
    };
  }

  private static List<AbortedTransaction> aborted(ReadOutcome.Found found) {
    return found.aborted().stream()
        .map(each ->
            new AbortedTransaction()
                .setProducerId(each.producerId())
                .setFirstOffset(each.firstOffset()))
        .toList();
  }

  /**
   * Builds the response with the partitions in request order. As in Kafka, a topic is repeated if
   * its partitions are interleaved with those of another topic.
   */
  FetchResponseData build(int sessionId, Map<FetchItem.Key, PartitionData> partitions) {
    var topics = new ArrayList<FetchableTopicResponse>();
    partitions.forEach((key, data) -> {
      if (topics.isEmpty() || !isOf(topics.getLast(), key)) {
        topics.add(new FetchableTopicResponse().setTopic(key.topic()).setTopicId(key.topicId()));
      }
      topics.getLast().partitions().add(data);
    });
    var response = new FetchResponseData().setSessionId(sessionId).setResponses(topics);
    // The field was added in version 16. For older versions the codec accepts only an empty list.
    if (version >= FIRST_VERSION_WITH_ENDPOINTS) {
      hints.addresses().forEach(leader -> response.nodeEndpoints().add(endpoint(leader)));
    }
    return response;
  }

  private static boolean isOf(FetchableTopicResponse topic, FetchItem.Key key) {
    return topic.topicId().equals(key.topicId()) && topic.topic().equals(key.topic());
  }

  private static NodeEndpoint endpoint(LeaderHints.Address leader) {
    return new NodeEndpoint()
        .setNodeId(leader.broker().node().value())
        .setHost(leader.endpoint().host())
        .setPort(leader.endpoint().port())
        .setRack(leader.broker().rack().orElse(null));
  }

  private Optional<TopicImage> topic(FetchItem.Key key) {
    if (version < FIRST_VERSION_WITH_TOPIC_IDS) {
      return image.topic(key.topic());
    }
    return key.topicId().equals(Uuid.ZERO_UUID)
        ? Optional.empty()
        : image.topic(Ids.topic(key.topicId()));
  }

  private PartitionData empty(FetchItem.Key key, long highWatermark, long logStart) {
    var data =
        new PartitionData()
            .setPartitionIndex(key.partition())
            .setHighWatermark(highWatermark)
            .setLogStartOffset(logStart)
            .setAbortedTransactions(null);
    WireRecords.putNone(data);
    return data;
  }
}
