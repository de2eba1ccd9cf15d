package io.dure.broker.topic;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.TopicCatalog;
import io.dure.metadata.Access;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;

/**
 * DescribeCluster (API key 60): returns the brokers, the controller and the cluster ID. Every node
 * returns the same result. Every node is also listed as a controller, because it accepts the
 * requests that tools send to controllers ({@code --bootstrap-controller}). As in Kafka, listing
 * the controllers requires ALTER on the cluster.
 */
public final class DescribeClusterHandler
    implements Handler<DescribeClusterRequestData, DescribeClusterResponseData> {
  private static final byte BROKERS = 1;
  private static final byte CONTROLLERS = 2;

  private final Cluster cluster;

  public DescribeClusterHandler(Cluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void handle(
      DescribeClusterRequestData request,
      RequestContext context,
      Reply<DescribeClusterResponseData> reply) {
    byte endpointType = request.endpointType();
    if (endpointType != BROKERS && endpointType != CONTROLLERS) {
      reply.send(
          rejected(
              WireError.UNSUPPORTED_ENDPOINT_TYPE, "Unsupported endpoint type " + endpointType));
      return;
    }
    Access access = context.access();
    Optional<Denial> denial =
        endpointType == CONTROLLERS
            ? Denial.onCluster(access, AclOperation.ALTER)
            : Optional.empty();
    if (denial.isPresent()) {
      reply.send(rejected(denial.get().error(), denial.get().text()));
      return;
    }
    ClusterImage image = cluster.image();
    Set<NodeId> listed = new TopicCatalog(image, cluster).liveBrokers(context.arrivedAt()).keySet();
    var response =
        new DescribeClusterResponseData()
            .setEndpointType(endpointType)
            .setClusterId(image.clusterId().map(id -> Ids.wire(id).toString()).orElse(""))
            .setControllerId(cluster.controllerAmong(listed).map(node -> node.value()).orElse(-1));
    if (request.includeClusterAuthorizedOperations()) {
      response.setClusterAuthorizedOperations(access.clusterOperations());
    }
    for (BrokerImage broker : image.brokers()) {
      if (broker.live() || request.includeFencedBrokers()) {
        cluster
            .addressOf(broker, context.arrivedAt())
            .ifPresent(
                address -> response.brokers().add(described(broker, address, context.version())));
      }
    }
    reply.send(response);
  }

  private static DescribeClusterBroker described(
      BrokerImage broker, Endpoint address, short version) {
    var described =
        new DescribeClusterBroker()
            .setBrokerId(broker.node().value())
            .setHost(address.host())
            .setPort(address.port())
            .setRack(broker.rack().orElse(null));
    return version >= 2 ? described.setIsFenced(!broker.live()) : described;
  }

  private static DescribeClusterResponseData rejected(WireError error, String reason) {
    return new DescribeClusterResponseData().setErrorCode(error.code()).setErrorMessage(reason);
  }
}
