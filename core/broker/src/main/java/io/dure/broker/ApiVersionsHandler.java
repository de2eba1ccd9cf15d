package io.dure.broker;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.config.Feature;
import io.dure.metadata.ClusterImage;
import io.dure.wire.ApiVersionsResponseBuilder;
import io.dure.wire.ClientSoftware;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * ApiVersions (API key 18): returns the API versions and features of this broker. Starting with
 * version 5, a client can specify the cluster and node that it expects. If they do not match, the
 * response instructs the client to rebootstrap.
 */
public final class ApiVersionsHandler
    implements Handler<ApiVersionsRequestData, ApiVersionsResponseData> {
  private static final short FIRST_VERSION_WITH_SOFTWARE = 3;

  private final Cluster cluster;
  private final Set<ApiKeys> served;

  /**
   * @param served a view of the APIs that have a handler, including ApiVersions
   */
  public ApiVersionsHandler(Cluster cluster, Set<ApiKeys> served) {
    this.cluster = cluster;
    this.served = served;
  }

  @Override
  public void handle(
      ApiVersionsRequestData request,
      RequestContext context,
      Reply<ApiVersionsResponseData> reply) {
    if (isInvalid(request, context.version())) {
      reply.send(new ApiVersionsResponseData().setErrorCode(WireError.INVALID_REQUEST.code()));
    } else if (isMisrouted(request)) {
      reply.send(ApiVersionsResponseBuilder.rebootstrap());
    } else {
      reply.send(supportedVersions(context.version()));
    }
  }

  private ApiVersionsResponseData supportedVersions(short version) {
    ClusterImage image = cluster.image();
    return ApiVersionsResponseBuilder.announcing(
        served, Feature.supported(), image.features(), image.endOffset() - 1, version);
  }

  /**
   * Checks the client software fields, and that the cluster ID and node ID are either both set or
   * both absent.
   */
  private static boolean isInvalid(ApiVersionsRequestData request, short version) {
    return (version >= FIRST_VERSION_WITH_SOFTWARE && ClientSoftware.of(request).isEmpty())
        || (request.clusterId() == null) != (request.nodeId() < 0);
  }

  private boolean isMisrouted(ApiVersionsRequestData request) {
    Optional<String> clusterId = cluster.image().clusterId().map(id -> Ids.wire(id).toString());
    boolean otherCluster =
        request.clusterId() != null
            && clusterId.isPresent()
            && !request.clusterId().equals(clusterId.get());
    boolean otherNode = request.nodeId() >= 0 && request.nodeId() != cluster.self().value();
    return otherCluster || otherNode;
  }
}
