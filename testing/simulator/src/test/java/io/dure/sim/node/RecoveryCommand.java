package io.dure.sim.node;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.broker.NodeCluster;
import io.dure.broker.admin.AdminFixture;
import io.dure.broker.admin.ClusterReports;
import io.dure.broker.replica.ElectLeadersHandler;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.AdminRequest.DescribeReplicas;
import io.dure.sim.SimNode;
import io.dure.wire.ClientSoftware;
import io.dure.wire.ConnectionSignals;
import io.dure.wire.Request;
import io.dure.wire.WireError;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Runs {@code ./dure broker recover} against one broker: sends the command line's requests to the
 * broker's real handlers.
 */
final class RecoveryCommand {
  private static final byte UNCLEAN = 1;
  private static final short ELECT_LEADERS_VERSION = 2;
  private static final int TIMEOUT_MS = 5_000;

  /**
   * The state of a replica, as the command reports it.
   *
   * @param end the log end offset (exclusive); negative if the replica is offline
   */
  record ReplicaInfo(int joinedEpoch, long end) {
    /** The order described in the manual: the most advanced replica becomes the leader. */
    static final Comparator<ReplicaInfo> ADVANCED =
        Comparator.<ReplicaInfo>comparingInt(copy -> Math.max(copy.joinedEpoch, -1))
            .thenComparingLong(ReplicaInfo::end);
  }

  private final SimNode broker;
  private final ElectLeadersHandler elections;
  private final ClusterReports reports;

  /**
   * Creates the command.
   *
   * @param cluster the broker's view of the cluster
   */
  RecoveryCommand(SimNode broker, NodeCluster cluster, Consumer<String> audit) {
    this.broker = broker;
    this.elections =
        new ElectLeadersHandler(
            cluster,
            (client, changes) -> changes.forEach(it -> audit.accept(client + " " + it)),
            Runnable::run);
    this.reports =
        new ClusterReports(
            cluster,
            cluster.node().partitions(),
            () -> AdminFixture.STATUS,
            broker.loop(),
            Runnable::run);
  }

  SimNode broker() {
    return broker;
  }

  /**
   * Returns the partitions that the command would act on: those for which the broker knows no live
   * leader.
   */
  static List<PartitionImage> withoutLeader(ClusterImage image) {
    return image.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .filter(each -> each.leader().filter(image::isLive).isEmpty())
        .toList();
  }

  /**
   * Runs {@code ./dure broker recover}, which reports the state of each live replica of a
   * partition.
   */
  void show(TopicImage topic, PartitionImage partition, Consumer<Map<NodeId, ReplicaInfo>> done) {
    ClusterImage image = broker.node().image();
    var name = new DescribeReplicas.Partition(topic.name(), partition.id().index());
    List<NodeId> live = partition.members().stream().filter(image::isLive).sorted().toList();
    Map<NodeId, ReplicaInfo> found = new HashMap<>();
    var pending = new CompletionCounter(() -> done.accept(found));
    broker
        .loop()
        .execute(() -> {
          for (NodeId node : live) {
            pending.open();
            reports.request(
                new DescribeReplicas(node, List.of(name)),
                context((short) 0),
                response -> {
                  response
                      .map(it -> it.replicas().get(name))
                      .ifPresent(
                          it -> found.put(node, new ReplicaInfo(it.joinedEpoch(), it.end())));
                  pending.close();
                });
          }
          pending.close();
        });
  }

  /** Runs {@code ./dure broker recover TOPIC-PARTITION --yes-lose-data}. */
  void recover(TopicImage topic, int partition, Consumer<WireError> done) {
    var request = new ElectLeadersRequestData().setElectionType(UNCLEAN).setTimeoutMs(TIMEOUT_MS);
    request
        .topicPartitions()
        .add(new TopicPartitions().setTopic(topic.name()).setPartitions(List.of(partition)));
    handle(
        elections,
        request,
        ELECT_LEADERS_VERSION,
        response -> done.accept(WireError.of(errorOf(response))));
  }

  private static short errorOf(ElectLeadersResponseData response) {
    return response.replicaElectionResults().stream()
        .flatMap(topic -> topic.partitionResult().stream())
        .findFirst()
        .map(result -> result.errorCode())
        .orElse(response.errorCode());
  }

  private RequestContext context(short version) {
    return new RequestContext(
        RequestContext.Origin.CLIENT,
        version,
        "dure",
        "operator",
        1,
        Request.ANONYMOUS,
        Access.ALL,
        Allowance.UNLIMITED,
        ClientSoftware.UNKNOWN,
        new Endpoint("node" + broker.id().value(), 9092),
        ConnectionSignals.NONE,
        broker.loop());
  }

  private <Q extends ApiMessage, R extends ApiMessage> void handle(
      Handler<Q, R> handler, Q request, short version, Consumer<R> done) {
    RequestContext context = context(version);
    broker
        .loop()
        .execute(() ->
            handler.handle(
                request,
                context,
                new Reply<>() {
                  @Override
                  public void send(R response) {
                    done.accept(response);
                  }

                  @Override
                  public void completeWithoutResponse() {
                    throw new AssertionError("the command received no response");
                  }

                  @Override
                  public void closeConnection(String reason) {
                    throw new AssertionError(
                        "the broker closed the command's connection: " + reason);
                  }
                }));
  }
}
