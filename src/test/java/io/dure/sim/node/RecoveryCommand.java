package io.dure.sim.node;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.broker.NodeCluster;
import io.dure.broker.config.DescribeNodeHandler;
import io.dure.broker.replica.ElectLeadersHandler;
import io.dure.broker.request.Access;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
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
  private static final byte ANY_NODE = 0;
  private static final short ELECT_LEADERS_VERSION = 2;
  private static final short DESCRIBE_CONFIGS_VERSION = 4;
  private static final int TIMEOUT_MS = 5_000;
  private static final Pattern COPY = Pattern.compile("copy\\.(\\d+)\\..*");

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
  private final DescribeNodeHandler copies;

  /**
   * @param cluster as that broker knows it
   */
  RecoveryCommand(SimNode broker, NodeCluster cluster, Consumer<String> audit) {
    this.broker = broker;
    this.elections =
        new ElectLeadersHandler(
            cluster, (who, what) -> audit.accept(who + " " + what), Runnable::run);
    this.copies =
        new DescribeNodeHandler(
            cluster, cluster.node().partitions(), List::of, List.of(), List::of);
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
    List<DescribeConfigsResource> resources =
        partition.members().stream()
            .filter(image::isLive)
            .map(node ->
                new DescribeConfigsResource()
                    .setResourceType(ANY_NODE)
                    .setResourceName(
                        "copy.%d.%s-%d"
                            .formatted(node.value(), topic.name(), partition.id().index())))
            .toList();
    handle(
        copies,
        new DescribeConfigsRequestData().setResources(resources),
        DESCRIBE_CONFIGS_VERSION,
        response -> done.accept(copiesIn(response)));
  }

  private static Map<NodeId, Copy> copiesIn(DescribeConfigsResponseData response) {
    Map<NodeId, Copy> found = new HashMap<>();
    for (DescribeConfigsResult result : response.results()) {
      Map<String, String> told = new HashMap<>();
      result.configs().forEach(each -> told.put(each.name(), each.value()));
      Matcher name = COPY.matcher(result.resourceName());
      if (name.matches() && told.containsKey("end")) {
        found.put(
            new NodeId(Integer.parseInt(name.group(1))),
            new Copy(
                Integer.parseInt(told.getOrDefault("joined.epoch", "-1")),
                Long.parseLong(told.getOrDefault("end", "0"))));
      }
    }
    return found;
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

  private <Q extends ApiMessage, R extends ApiMessage> void handle(
      Handler<Q, R> handler, Q request, short version, Consumer<R> done) {
    var context =
        new RequestContext(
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
