package io.dure.broker.request;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Encodes and decodes Kafka requests and responses that nodes of the cluster send to each other.
 */
public final class ForwardedRequestCodec {
  /** A decoded request. */
  public record DecodedRequest(ApiKeys api, short version, ApiMessage body) {}

  private ForwardedRequestCodec() {}

  /** Encodes a request with its header. */
  public static ByteBuffer request(ApiKeys api, short version, String clientId, ApiMessage body) {
    RequestHeaderData header = new RequestHeader(api, version, clientId, 0).data();
    short headerVersion = api.requestHeaderVersion(version);
    var headerCache = new ObjectSerializationCache();
    var bodyCache = new ObjectSerializationCache();
    int headerBytes = header.size(headerCache, headerVersion);
    ByteBuffer bytes = ByteBuffer.allocate(headerBytes + body.size(bodyCache, version));
    var out = new ByteBufferAccessor(bytes);
    header.write(out, headerCache, headerVersion);
    body.write(out, bodyCache, version);
    return bytes.flip();
  }

  public static DecodedRequest decodeRequest(ByteBuffer request) {
    short key = request.getShort(request.position());
    short version = request.getShort(request.position() + 2);
    ApiKeys api = ApiKeys.forId(key);
    var in = new ByteBufferAccessor(api == ApiKeys.PRODUCE ? writableCopy(request) : request);
    new RequestHeaderData(in, api.requestHeaderVersion(version));
    ApiMessage body = api.messageType.newRequest();
    body.read(in, version);
    return new DecodedRequest(api, version, body);
  }

  /**
   * Copies the request, because the log assigns offsets in a producer's batches in place and the
   * received buffer may be read-only.
   */
  private static ByteBuffer writableCopy(ByteBuffer request) {
    return ByteBuffer.allocate(request.remaining()).put(request).flip();
  }

  /** Encodes a response without a header. */
  public static ByteBuffer response(Message body, short version) {
    var cache = new ObjectSerializationCache();
    ByteBuffer bytes = ByteBuffer.allocate(body.size(cache, version));
    body.write(new ByteBufferAccessor(bytes), cache, version);
    return bytes.flip();
  }

  public static ApiMessage response(ApiKeys api, short version, ByteBuffer bytes) {
    ApiMessage body = api.messageType.newResponse();
    body.read(new ByteBufferAccessor(bytes), version);
    return body;
  }
}
