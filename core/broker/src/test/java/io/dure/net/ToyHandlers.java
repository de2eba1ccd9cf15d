package io.dure.net;

import io.dure.wire.ApiVersionsResponseBuilder;
import io.dure.wire.Request;
import io.dure.wire.RequestSink;
import io.dure.wire.Responder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBrokerCollection;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBrokerCollection;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopicCollection;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A request sink that responds to metadata requests immediately, and to a Fetch when another
 * request is queued behind it. Other requests wait until the test responds to them.
 */
final class ToyHandlers implements RequestSink {
  private final int port;

  /** The delay of the first request on each connection, in milliseconds. */
  volatile long connectionWaitMs;

  final BlockingQueue<PendingRequest> waiting = new LinkedBlockingQueue<>();

  /** The remote addresses of all requests received. */
  final Set<InetSocketAddress> clients = ConcurrentHashMap.newKeySet();

  record PendingRequest(Request request, Responder responder) {}

  ToyHandlers(int port) {
    this.port = port;
  }

  @Override
  public Set<ApiKeys> served() {
    return Set.of(
        ApiKeys.API_VERSIONS,
        ApiKeys.SASL_HANDSHAKE,
        ApiKeys.SASL_AUTHENTICATE,
        ApiKeys.METADATA,
        ApiKeys.DESCRIBE_CLUSTER,
        ApiKeys.PRODUCE,
        ApiKeys.FETCH,
        ApiKeys.OFFSET_COMMIT,
        ApiKeys.FIND_COORDINATOR,
        ApiKeys.HEARTBEAT);
  }

  @Override
  public long connectionWaitMs(InetAddress from) {
    return connectionWaitMs;
  }

  @Override
  public void dispatch(Request request, Responder responder) {
    clients.add(request.remote());
    switch (request.api()) {
      case API_VERSIONS ->
          responder.respond(
              ApiVersionsResponseBuilder.announcing(
                  served(), List.of(), Map.of(), -1, request.version()));
      case METADATA -> responder.respond(metadata());
      case DESCRIBE_CLUSTER -> responder.respond(cluster());
      case FETCH -> request.signals().whenAwaited(() -> responder.respond(new FetchResponseData()));
      default -> waiting.add(new PendingRequest(request, responder));
    }
  }

  private MetadataResponseData metadata() {
    var brokers = new MetadataResponseBrokerCollection();
    brokers.add(new MetadataResponseBroker().setNodeId(1).setHost("127.0.0.1").setPort(port));
    var topics = new MetadataResponseTopicCollection();
    topics.add(
        new MetadataResponseTopic()
            .setName("t")
            .setTopicId(Uuid.randomUuid())
            .setPartitions(
                List.of(
                    new MetadataResponsePartition()
                        .setLeaderId(1)
                        .setLeaderEpoch(0)
                        .setReplicaNodes(List.of(1))
                        .setIsrNodes(List.of(1)))));
    return new MetadataResponseData()
        .setClusterId("toy")
        .setControllerId(1)
        .setBrokers(brokers)
        .setTopics(topics);
  }

  private DescribeClusterResponseData cluster() {
    var brokers = new DescribeClusterBrokerCollection();
    brokers.add(new DescribeClusterBroker().setBrokerId(1).setHost("127.0.0.1").setPort(port));
    return new DescribeClusterResponseData()
        .setClusterId("toy")
        .setControllerId(1)
        .setBrokers(brokers);
  }
}
