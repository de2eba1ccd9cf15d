package io.dure.sim.node;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.broker.NodeCluster;
import io.dure.broker.admin.AdminScene;
import io.dure.broker.admin.ClusterReports;
import io.dure.broker.replica.ElectLeadersHandler;
import io.dure.broker.request.Access;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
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
 * {@code ./dure broker recover}, given to one broker: the requests that the command line sends,
 * answered by the broker's own handlers.
 */
final class RecoveryCommand {
  private static final byte UNCLEAN = 1;
  private static final short ELECT_LEADERS_VERSION = 2;
  private static final int TIMEOUT_MS = 5_000;

  /**
   * What a replica holds, as the command shows it.
   *
   * @param end exclusive; below 0: the replica is out of use
   */
  record Copy(int joinedEpoch, long end) {
    /** The order in the manual: the most advanced replica leads. */
    static final Comparator<Copy> ADVANCED =
        Comparator.<Copy>comparingInt(copy -> Math.max(copy.joinedEpoch, -1))
            .thenComparingLong(Copy::end);
  }

  private final SimNode broker;
  private final ElectLeadersHandler elections;
  private final ClusterReports reports;

  /**
   * @param cluster as that broker knows it
   */
  RecoveryCommand(SimNode broker, NodeCluster cluster, Consumer<String> audit) {
    this.broker = broker;
    this.elections =
        new ElectLeadersHandler(
            cluster, (who, what) -> audit.accept(who + " " + what), Runnable::run);
    this.reports =
        new ClusterReports(
            cluster,
            cluster.node().partitions(),
            () -> AdminScene.STATUS,
            broker.loop(),
            Runnable::run);
  }

  SimNode broker() {
    return broker;
  }

  /** Partitions that the command would act on: those of which the broker knows no live leader. */
  static List<PartitionImage> withoutLeader(ClusterImage image) {
    return image.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .filter(each -> each.leader().filter(image::isLive).isEmpty())
        .toList();
  }

  /** {@code ./dure broker recover}: what each live replica of a partition holds. */
  void show(TopicImage topic, PartitionImage partition, Consumer<Map<NodeId, Copy>> done) {
    ClusterImage image = broker.node().image();
    var name = new DescribeReplicas.Partition(topic.name(), partition.id().index());
    List<NodeId> live = partition.members().stream().filter(image::isLive).sorted().toList();
    Map<NodeId, Copy> found = new HashMap<>();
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
                      .ifPresent(it -> found.put(node, new Copy(it.joinedEpoch(), it.end())));
                  pending.close();
                });
          }
          pending.close();
        });
  }

  /** {@code ./dure broker recover TOPIC-PARTITION --yes-lose-data}. */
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
                  public void silence() {
                    throw new AssertionError("the command is not answered");
                  }

                  @Override
                  public void hangUp(String reason) {
                    throw new AssertionError("the command is hung up on: " + reason);
                  }
                }));
  }
}
