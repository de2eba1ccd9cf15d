package io.dure.client;

import io.dure.wire.RequestFrame;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Sends individual requests over a blocking socket, for operations that Kafka's clients do not
 * expose. Uses old API versions that every broker supports.
 */
public record KafkaExchange(Socket socket, String clientId) {
  private static final int MAX_RESPONSE_BYTES = 100 << 20;
  private static final int CORRELATION_ID = 0;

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

  /**
   * @param mechanisms all mechanisms that the port offers; empty if it does not support SASL
   *     authentication
   */
  public record Handshake(boolean isAccepted, List<String> mechanisms) {}

  /**
   * Sends a request with correlation ID 0, and returns the response bytes that follow the
   * correlation ID.
   */
  public ByteBuffer send(ByteBuffer request) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + request.remaining());
    socket
        .getOutputStream()
        .write(frame.putInt(request.remaining()).put(request.duplicate()).array());
    var in = new DataInputStream(socket.getInputStream());
    int size = in.readInt() - Integer.BYTES;
    if (size < 0 || size > MAX_RESPONSE_BYTES || in.readInt() != CORRELATION_ID) {
      throw new NotKafkaException("the response is not a Kafka protocol response");
    }
    byte[] response = in.readNBytes(size);
    if (response.length < size) {
      throw new EOFException("the connection was closed before the full response was received");
    }
    return ByteBuffer.wrap(response);
  }

  /** Sends a request and decodes the response. The version must not use tagged fields. */
  private <R extends ApiMessage> R send(int version, ApiMessage request, R response)
      throws IOException {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    ByteBuffer bytes =
        send(RequestFrame.encode(api, (short) version, CORRELATION_ID, clientId, request));
    try {
      response.read(new ByteBufferAccessor(bytes), (short) version);
      return response;
    } catch (RuntimeException e) {
      throw new NotKafkaException("the " + api.name + " response is malformed");
    }
  }

  /** Sends ApiVersions, the first request of every client, and waits for the response. */
  public void apiVersions() throws IOException {
    send(
        RequestFrame.encode(
            ApiKeys.API_VERSIONS,
            (short) 0,
            CORRELATION_ID,
            clientId,
            new ApiVersionsRequestData()));
  }

  /** Requests metadata for the brokers only, without topics. */
  public Metadata metadata() throws IOException {
    MetadataResponseData response = send(2, new MetadataRequestData(), new MetadataResponseData());
    return new Metadata(
        Objects.requireNonNullElse(response.clusterId(), ""),
        response.brokers().stream().map(it -> new Node(it.nodeId(), it.host(), it.port())).toList(),
        Optional.of(response.controllerId()).filter(id -> id >= 0));
  }

  public Handshake saslHandshake(String mechanism) throws IOException {
    SaslHandshakeResponseData response =
        send(
            1,
            new SaslHandshakeRequestData().setMechanism(mechanism),
            new SaslHandshakeResponseData());
    return new Handshake(response.errorCode() == 0, response.mechanisms());
  }

  /** Returns the broker's next token. Throws {@link SaslException} if authentication fails. */
  public byte[] saslAuthenticate(byte[] token) throws IOException {
    SaslAuthenticateResponseData response =
        send(
            0,
            new SaslAuthenticateRequestData().setAuthBytes(token),
            new SaslAuthenticateResponseData());
    if (response.errorCode() != 0) {
      throw new SaslException(Objects.requireNonNullElse(response.errorMessage(), ""));
    }
    return response.authBytes();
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
    ProduceResponseData response = send(3, request, new ProduceResponseData());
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
    FetchResponseData response = send(4, request, new FetchResponseData());
    return response.responses().getFirst().partitions().getFirst().errorCode();
  }
}
