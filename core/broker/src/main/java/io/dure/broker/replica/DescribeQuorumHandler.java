package io.dure.broker.replica;

import io.dure.base.NodeId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.metadata.MetadataStatus;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ListenerCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * DescribeQuorum (API key 55): returns the leader of the metadata log and the progress of its
 * replicas. Only the leader knows the progress, so other nodes forward the request to it. A request
 * is forwarded at most once.
 *
 * <p>A live follower that has the whole log is reported as currently caught up, because a follower
 * with nothing to replicate sends no acknowledgments.
 */
public final class DescribeQuorumHandler
    implements Handler<DescribeQuorumRequestData, DescribeQuorumResponseData> {
  private static final String TOPIC = "__cluster_metadata";
  private static final String LISTENER = "PLAINTEXT";
  private static final long LEADER_TIMEOUT_MS = 3_000;
  private static final short FIRST_VERSION_WITH_NODES = 2;

  private final Cluster cluster;
  private final Supplier<MetadataStatus> status;

  /**
   * @param status supplies this node's view of the metadata quorum
   */
  public DescribeQuorumHandler(Cluster cluster, Supplier<MetadataStatus> status) {
    this.cluster = cluster;
    this.status = status;
  }

  @Override
  public void handle(
      DescribeQuorumRequestData request,
      RequestContext context,
      Reply<DescribeQuorumResponseData> reply) {
    MetadataStatus now = status.get();
    Optional<NodeId> leader = now.leader();
    boolean fromClient = !context.isFromNode();
    if (leader.equals(Optional.of(cluster.self()))) {
      reply.send(describe(request, now, context.version()));
    } else if (leader.isEmpty() || !fromClient) {
      reply.send(retriableError("the metadata quorum leader is currently unknown; try again"));
    } else {
      cluster.requestBroker(
          leader.get(),
          ForwardedRequestCodec.request(ApiKeys.DESCRIBE_QUORUM, context.version(), "", request),
          cluster.nowMs() + LEADER_TIMEOUT_MS,
          context.loop(),
          response -> reply.send(forwarded(response, leader.get(), context.version())));
    }
  }

  private static DescribeQuorumResponseData forwarded(
      Optional<ByteBuffer> response, NodeId leader, short version) {
    return response
        .map(bytes ->
            (DescribeQuorumResponseData)
                ForwardedRequestCodec.response(ApiKeys.DESCRIBE_QUORUM, version, bytes))
        .orElseGet(() ->
            retriableError(
                "the metadata quorum leader, broker " + leader.value() + ", did not respond"));
  }

  /** Returns a response with a retriable error. */
  private static DescribeQuorumResponseData retriableError(String reason) {
    return rejected(WireError.REQUEST_TIMED_OUT, reason);
  }

  private static DescribeQuorumResponseData rejected(WireError error, String reason) {
    return new DescribeQuorumResponseData().setErrorCode(error.code()).setErrorMessage(reason);
  }

  private DescribeQuorumResponseData describe(
      DescribeQuorumRequestData request, MetadataStatus now, short version) {
    var response = new DescribeQuorumResponseData();
    for (DescribeQuorumRequestData.TopicData topic : request.topics()) {
      var of = new TopicData().setTopicName(topic.topicName());
      response.topics().add(of);
      for (DescribeQuorumRequestData.PartitionData requested : topic.partitions()) {
        var partition = new PartitionData().setPartitionIndex(requested.partitionIndex());
        of.partitions().add(partition);
        if (topic.topicName().equals(TOPIC) && requested.partitionIndex() == 0) {
          fill(partition, now);
        } else {
          partition
              .setErrorCode(WireError.UNKNOWN_TOPIC_OR_PARTITION.code())
              .setErrorMessage("Only partition " + TOPIC + "-0 has a quorum.");
        }
      }
    }
    boolean anySucceeded =
        response.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .anyMatch(partition -> partition.errorCode() == WireError.NONE.code());
    if (version >= FIRST_VERSION_WITH_NODES && anySucceeded) {
      addNodes(response, now);
    }
    return response;
  }

  private void fill(PartitionData partition, MetadataStatus now) {
    partition
        .setLeaderId(cluster.self().value())
        .setLeaderEpoch(now.epoch())
        .setHighWatermark(now.highWatermark())
        .setCurrentVoters(states(now.voters(), now))
        .setObservers(states(now.learners(), now));
  }

  private List<ReplicaState> states(Collection<NodeId> nodes, MetadataStatus now) {
    List<ReplicaState> states = new ArrayList<>();
    for (NodeId node : nodes) {
      var state = new ReplicaState().setReplicaId(node.value());
      if (node.equals(cluster.self())) {
        long nowMs = cluster.wallMs();
        state.setLogEndOffset(now.end());
        state.setLastFetchTimestamp(nowMs).setLastCaughtUpTimestamp(nowMs);
      } else {
        fill(state, node, now);
      }
      states.add(state);
    }
    return states;
  }

  private void fill(ReplicaState state, NodeId node, MetadataStatus now) {
    MetadataStatus.FollowerProgress replica = now.acknowledged().get(node);
    if (replica == null) {
      state.setLogEndOffset(-1);
      return;
    }
    long sinceMs = cluster.wallMs() - cluster.nowMs();
    boolean hasAll = replica.end() >= now.end() && cluster.image().isLive(node);
    state.setLogEndOffset(replica.end()).setLastFetchTimestamp(sinceMs + replica.heardMs());
    if (hasAll || replica.caughtUpMs() >= 0) {
      state.setLastCaughtUpTimestamp(hasAll ? cluster.wallMs() : sinceMs + replica.caughtUpMs());
    }
  }

  private void addNodes(DescribeQuorumResponseData response, MetadataStatus now) {
    ClusterImage image = cluster.image();
    List<NodeId> all = new ArrayList<>(now.voters());
    all.addAll(now.learners());
    for (NodeId id : all) {
      Optional<BrokerImage> broker = image.broker(id);
      if (broker.isPresent()) {
        var listeners = new ListenerCollection();
        listeners.add(
            new Listener()
                .setName(LISTENER)
                .setHost(broker.get().endpoint().host())
                .setPort(broker.get().endpoint().port()));
        response.nodes().add(new Node().setNodeId(id.value()).setListeners(listeners));
      }
    }
  }
}
