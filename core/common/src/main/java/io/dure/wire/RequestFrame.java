package io.dure.wire;

import io.dure.codec.FieldReader;
import io.dure.text.ErrorText;
import java.nio.ByteBuffer;
import java.util.Set;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.RequestHeader;

/** The result of decoding a request frame without its length prefix. */
public sealed interface RequestFrame {
  /**
   * A request with a supported API and version. The body's buffers are slices of the frame.
   *
   * @param heapBytes the estimated heap that the request and its response need in addition to the
   *     frame
   */
  record Decoded(
      ApiKeys api,
      short version,
      int correlationId,
      String clientId,
      ApiMessage body,
      long heapBytes)
      implements RequestFrame {
    /** Returns whether this is a produce request with acks=0, which gets no response. */
    public boolean isUnacknowledged() {
      return body instanceof ProduceRequestData produce && produce.acks() == 0;
    }
  }

  /**
   * An ApiVersions request with an unknown version. This is the only request that gets a response
   * despite an unknown version.
   */
  record FutureApiVersions(int correlationId) implements RequestFrame {}

  /** A handshake from another node, which uses this connection for peer messages. */
  record Hello(int correlationId, PeerHello hello) implements RequestFrame {}

  /** Like {@link Hello}, but from a node with a different protocol version. */
  record IncompatibleHello(int correlationId, short version) implements RequestFrame {}

  /** A new node's request for the cluster's CA; see {@link JoinRequest}. */
  record Join(int correlationId, String token) implements RequestFrame {
    /** Omits the token. */
    @Override
    public String toString() {
      return "Join(" + correlationId + ")";
    }
  }

  /** A request to Dure's admin API; see {@link AdminFrame}. */
  record Admin(int correlationId, String clientId, ByteBuffer body) implements RequestFrame {}

  /** A malformed or unsupported request. The reason is for the log. */
  record Rejected(String reason) implements RequestFrame {}

  /** A request that would exceed the heap limit once decoded. */
  record TooLarge(ApiKeys api) implements RequestFrame {}

  /** Reads a frame from a trusted sender, from its position to its limit. */
  static RequestFrame decode(ByteBuffer frame, Set<ApiKeys> served) {
    return decode(frame, served, Long.MAX_VALUE);
  }

  /**
   * Reads the frame from position to limit.
   *
   * @param maxHeapBytes the limit for {@link Decoded#heapBytes}
   */
  static RequestFrame decode(ByteBuffer frame, Set<ApiKeys> served, long maxHeapBytes) {
    if (frame.remaining() < 8) {
      return new Rejected("truncated request: " + frame.remaining() + " bytes");
    }
    short key = frame.getShort(frame.position());
    short version = frame.getShort(frame.position() + 2);
    if (key == PeerHello.API_KEY) {
      return hello(frame);
    }
    if (key == JoinRequest.API_KEY) {
      return JoinRequest.read(frame);
    }
    if (key == AdminFrame.API_KEY) {
      return AdminFrame.read(frame);
    }
    if (!ApiKeys.hasId(key) || !served.contains(ApiKeys.forId(key))) {
      return new Rejected("unknown or unsupported API key " + key);
    }
    ApiKeys api = ApiKeys.forId(key);
    boolean known = Apis.range(api).map(range -> range.contains(version)).orElse(false);
    if (!known && api != ApiKeys.API_VERSIONS) {
      return new Rejected("unsupported version " + version + " of " + api.name);
    }
    return known
        ? decode(frame, api, version, maxHeapBytes)
        : new FutureApiVersions(frame.getInt(frame.position() + 4));
  }

  private static RequestFrame decode(
      ByteBuffer frame, ApiKeys api, short version, long maxHeapBytes) {
    try {
      var in = new MeteredReader(frame, api, maxHeapBytes);
      var header = new RequestHeaderData(in, api.requestHeaderVersion(version));
      ApiMessage body = api.messageType.newRequest();
      body.read(in, version);
      String clientId = header.clientId() == null ? "" : header.clientId();
      return new Decoded(api, version, header.correlationId(), clientId, body, in.estimatedBytes());
    } catch (MeteredReader.LimitExceeded e) {
      return new TooLarge(api);
    } catch (RuntimeException e) {
      return new Rejected("malformed " + api.name + " request: " + ErrorText.of(e));
    }
  }

  /**
   * Returns whether the request is a fetch that may wait for records. Returns false for a fetch
   * that only closes its session, which consumers send when they are closed.
   */
  static boolean mayWait(ByteBuffer frame, long maxHeapBytes) {
    return frame.remaining() >= Short.BYTES
        && frame.getShort(frame.position()) == ApiKeys.FETCH.id
        && decode(frame.duplicate(), Set.of(ApiKeys.FETCH), maxHeapBytes) instanceof Decoded request
        && request.body() instanceof FetchRequestData fetch
        && fetch.maxWaitMs() > 0
        && (fetch.sessionId() == FetchMetadata.INVALID_SESSION_ID
            || fetch.sessionEpoch() != FetchMetadata.FINAL_EPOCH);
  }

  private static RequestFrame hello(ByteBuffer frame) {
    int correlationId = frame.getInt(frame.position() + 4);
    short version = frame.getShort(frame.position() + 2);
    if (version != PeerHello.HANDSHAKE_VERSION) {
      return new IncompatibleHello(correlationId, version);
    }
    try {
      return new Hello(
          correlationId,
          PeerHello.read(
              new FieldReader(frame.slice(frame.position() + 8, frame.remaining() - 8))));
    } catch (RuntimeException e) {
      return new Rejected("malformed peer handshake: " + ErrorText.of(e));
    }
  }

  /**
   * Encodes a request with its header but without its length prefix, for forwarding to another
   * node.
   */
  static ByteBuffer encode(
      ApiKeys api, short version, int correlationId, String clientId, ApiMessage body) {
    var header = new RequestHeader(api, version, clientId, correlationId);
    var cache = new ObjectSerializationCache();
    int bodyBytes = body.size(cache, version);
    var headerCache = new ObjectSerializationCache();
    int headerBytes = header.data().size(headerCache, header.headerVersion());
    ByteBuffer bytes = ByteBuffer.allocate(headerBytes + bodyBytes);
    var out = new ByteBufferAccessor(bytes);
    header.data().write(out, headerCache, header.headerVersion());
    body.write(out, cache, version);
    return bytes.flip();
  }
}
