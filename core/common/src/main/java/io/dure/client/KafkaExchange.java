package io.dure.client;

import io.dure.text.Version;
import io.dure.wire.RequestFrame;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Sends individual requests over a blocking socket, for operations that Kafka's clients do not
 * expose and for a starting broker. Uses old API versions that every broker supports.
 */
public record KafkaExchange(Socket socket, String clientId) implements Closeable {
  private static final int CONNECT_TIMEOUT_MS = 1_500;
  private static final int MAX_RESPONSE_BYTES = 100 << 20;
  private static final int CORRELATION_ID = 0;
  private static final String NOT_KAFKA = "the response is not a Kafka protocol response";

  /** Thrown if the peer's response does not conform to the Kafka protocol. */
  public static final class NotKafkaException extends IOException {
    private static final long serialVersionUID = 1L;

    NotKafkaException(String message) {
      super(message);
    }
  }

  /**
   * @param controller empty if the broker does not know the controller
   */
  public record Metadata(String clusterId, List<Node> brokers, Optional<Integer> controller) {}

  /** Connects without TLS. Each read from the socket has the given timeout. */
  public static Socket connect(InetSocketAddress address, int timeoutMs) throws IOException {
    var socket = new Socket();
    try {
      socket.connect(address, CONNECT_TIMEOUT_MS);
      socket.setSoTimeout(timeoutMs);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Returns the frame of a request with correlation ID 0, including its length. */
  public static ByteBuffer frame(ApiMessage request, int version, String clientId) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    return withLength(RequestFrame.encode(api, (short) version, CORRELATION_ID, clientId, request));
  }

  private static ByteBuffer withLength(ByteBuffer request) {
    ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + request.remaining());
    return frame.putInt(request.remaining()).put(request.duplicate()).flip();
  }

  /** Decodes a response frame without its length. */
  public static ApiMessage decode(ByteBuffer frame, ApiMessage request, int version)
      throws NotKafkaException {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    ApiMessage response = api.messageType.newResponse();
    try {
      var in = new ByteBufferAccessor(frame.duplicate());
      if (new ResponseHeaderData(in, api.responseHeaderVersion((short) version)).correlationId()
          != CORRELATION_ID) {
        throw new NotKafkaException(NOT_KAFKA);
      }
      response.read(in, (short) version);
      return response;
    } catch (RuntimeException e) {
      throw new NotKafkaException("the " + api.name + " response is malformed");
    }
  }

  private static ByteBuffer body(ByteBuffer frame) throws NotKafkaException {
    if (frame.remaining() < Integer.BYTES || frame.getInt(frame.position()) != CORRELATION_ID) {
      throw new NotKafkaException(NOT_KAFKA);
    }
    return frame.slice(frame.position() + Integer.BYTES, frame.remaining() - Integer.BYTES);
  }

  /** Sends a frame, including its length, and returns the response without its length. */
  public ByteBuffer exchange(ByteBuffer frame) throws IOException {
    var request = new byte[frame.remaining()];
    frame.duplicate().get(request);
    socket.getOutputStream().write(request);
    var in = new DataInputStream(socket.getInputStream());
    int size = in.readInt();
    if (size < 0 || size > MAX_RESPONSE_BYTES) {
      throw new NotKafkaException(NOT_KAFKA);
    }
    byte[] response = in.readNBytes(size);
    if (response.length < size) {
      throw new EOFException("the connection was closed before the full response was received");
    }
    return ByteBuffer.wrap(response);
  }

  /**
   * Sends a request with correlation ID 0, and returns the response bytes that follow the
   * correlation ID.
   */
  public ByteBuffer send(ByteBuffer request) throws IOException {
    return body(exchange(withLength(request)));
  }

  private ApiMessage send(int version, ApiMessage request) throws IOException {
    return decode(exchange(frame(request, version, clientId)), request, version);
  }

  /** Sends ApiVersions, the first request of every client, and waits for the response. */
  public void apiVersions() throws IOException {
    body(exchange(frame(new ApiVersionsRequestData(), 0, clientId)));
  }

  /** Names this program, so that the broker lists all its connections as one client. */
  public void identify() throws IOException {
    body(exchange(frame(software(), 3, clientId)));
  }

  private static ApiVersionsRequestData software() {
    return new ApiVersionsRequestData()
        .setClientSoftwareName("dure")
        .setClientSoftwareVersion(Version.RELEASE);
  }

  /** Returns the highest level of a feature that the broker supports; 0 for Kafka before 3.9. */
  public int maxLevel(String feature) throws IOException {
    try {
      var range = ((ApiVersionsResponseData) send(4, software())).supportedFeatures().find(feature);
      return range == null ? 0 : range.maxVersion();
    } catch (NotKafkaException rejectedInVersionZero) {
      return 0;
    }
  }

  /** Requests metadata for the brokers only, without topics. */
  public Metadata metadata() throws IOException {
    var response = (MetadataResponseData) send(2, new MetadataRequestData());
    return new Metadata(
        Objects.requireNonNullElse(response.clusterId(), ""),
        response.brokers().stream().map(it -> new Node(it.nodeId(), it.host(), it.port())).toList(),
        Optional.of(response.controllerId()).filter(id -> id >= 0));
  }

  /**
   * Returns the broker's error message if its ID differs. A broker describes only its own settings.
   * The result is also empty if the client may not describe settings.
   */
  public Optional<String> idMismatch(int expectedId) throws IOException {
    var resource =
        new DescribeConfigsRequestData.DescribeConfigsResource()
            .setResourceType(ConfigResource.Type.BROKER.id())
            .setResourceName(String.valueOf(expectedId))
            .setConfigurationKeys(List.of("node.id"));
    var request = new DescribeConfigsRequestData().setResources(List.of(resource));
    return ((DescribeConfigsResponseData) send(2, request))
        .results().stream()
            .map(it -> Objects.requireNonNullElse(it.errorMessage(), ""))
            .filter(message -> message.contains("broker id"))
            .findFirst();
  }

  /** Returns all registered brokers, including fenced ones. Requires Dure or Kafka 4.0. */
  public List<Node> registeredBrokers() throws IOException {
    var request = new DescribeClusterRequestData().setIncludeFencedBrokers(true);
    return ((DescribeClusterResponseData) send(2, request))
        .brokers().stream().map(it -> new Node(it.brokerId(), it.host(), it.port())).toList();
  }

  /**
   * Returns the listener's SASL mechanisms, or none if it does not use SASL. A broker lists them
   * all for any request, but logs one for a mechanism that it does not enable.
   */
  public List<String> saslMechanisms() throws IOException {
    var request = new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-512");
    return ((SaslHandshakeResponseData) send(1, request)).mechanisms();
  }

  public void authenticate(SaslLogin login) throws IOException {
    Optional<ApiMessage> request = login.onResponse(send(1, login.begin()));
    while (request.isPresent()) {
      request = login.onResponse(send(0, request.get()));
    }
  }

  /** Produces one record without a key and returns the partition's error code. */
  public short produce(TopicPartition partition, byte[] value, short acks, int timeoutMs)
      throws IOException {
    var records =
        new ProduceRequestData.PartitionProduceData()
            .setIndex(partition.partition())
            .setRecords(
                MemoryRecords.withRecords(
                    Compression.NONE, new SimpleRecord(System.currentTimeMillis(), value)));
    var request = new ProduceRequestData().setAcks(acks).setTimeoutMs(timeoutMs);
    request
        .topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setName(partition.topic())
                .setPartitionData(List.of(records)));
    var response = (ProduceResponseData) send(3, request);
    return response.responses().iterator().next().partitionResponses().getFirst().errorCode();
  }

  /** Fetches from offset 0 as a consumer and returns the partition's error code. */
  public short fetch(TopicPartition partition) throws IOException {
    var first =
        new FetchRequestData.FetchPartition()
            .setPartition(partition.partition())
            .setPartitionMaxBytes(1 << 20);
    var request = new FetchRequestData().setMaxWaitMs(100).setMinBytes(1).setMaxBytes(1 << 20);
    request
        .topics()
        .add(
            new FetchRequestData.FetchTopic()
                .setTopic(partition.topic())
                .setPartitions(List.of(first)));
    var response = (FetchResponseData) send(4, request);
    return response.responses().getFirst().partitions().getFirst().errorCode();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
