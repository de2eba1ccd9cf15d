package io.dure.net;

import io.dure.base.Endpoint;
import io.dure.wire.AdminFrame;
import io.dure.wire.ApiVersionsResponseBuilder;
import io.dure.wire.ClientCall;
import io.dure.wire.ClientSoftware;
import io.dure.wire.Request;
import io.dure.wire.RequestFrame;
import io.dure.wire.RequestKind;
import io.dure.wire.RequestSink;
import io.dure.wire.ResponseFrame;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The in-flight requests of a client connection. Sends responses in request order, regardless of
 * the order in which handlers complete them. Only consecutive produce requests, or consecutive
 * offset commits, are processed concurrently. Confined to the connection's event loop.
 *
 * <p>While a commit waits for a starting broker, the connection starts no other request, which
 * could overtake it. A waiting fetch completes early when another request arrives, so that a
 * closing consumer is not delayed. This is rate-limited, because each response triggers another
 * fetch, and a client that repeats a request would enter a busy loop.
 */
final class RequestPipeline {
  private final InetSocketAddress remote;
  private final Endpoint arrivedAt;
  private final SocketLoop sockets;
  private final InboundConnections inbound;
  private final SendQueue responses;
  private final Runnable afterResponses;

  private final ArrayDeque<ResponseSlot> inFlight = new ArrayDeque<>();
  private long inFlightBytes;
  private final PartitionsInFlight partitions = new PartitionsInFlight();
  private final ConnectionPause pause;
  private final ConnectionEvents connectionEvents;

  private final ConnectionClient client;
  private boolean closed;

  /**
   * @param arrivedAt the address of this broker that the client connected to
   * @param afterResponses called whenever a request has completed and the next responses have been
   *     queued, and when a pause or a backlog ends
   */
  RequestPipeline(
      InetSocketAddress remote,
      ConnectionClient client,
      Endpoint arrivedAt,
      SocketLoop sockets,
      InboundConnections inbound,
      SendQueue responses,
      Departure departure,
      Runnable afterResponses) {
    this.remote = remote;
    this.client = client;
    this.arrivedAt = arrivedAt;
    this.sockets = sockets;
    this.inbound = inbound;
    this.responses = responses;
    this.afterResponses = afterResponses;
    this.pause = new ConnectionPause(sockets, inbound, afterResponses);
    this.connectionEvents =
        new ConnectionEvents(
            client::activity,
            pause::extend,
            () -> responses.closeWhenSent(""),
            afterResponses,
            departure::onUnsequencedWrite,
            departure::requestedPauseMs);
  }

  SocketLoop sockets() {
    return sockets;
  }

  boolean isEmpty() {
    return inFlight.isEmpty();
  }

  long inFlightBytes() {
    return inFlightBytes;
  }

  /** Returns whether a request in flight expects a response. */
  boolean owesResponse() {
    return inFlight.stream().anyMatch(ResponseSlot::expectsResponse);
  }

  /** Returns whether neither a request nor a handler needs a connection that is this idle. */
  boolean mayCloseAfter(long idleMs) {
    return isEmpty() && idleMs > connectionEvents.allowedIdleMs();
  }

  /** See {@link PartitionsInFlight}. */
  boolean writesToManyPartitions() {
    return partitions.isFull();
  }

  /** Returns whether the client is throttled; see {@link ConnectionEvents#pause}. */
  boolean isPaused() {
    return pause.isActive();
  }

  /**
   * Returns whether the limits on in-flight requests or unsent responses prevent starting another
   * request.
   */
  boolean isFull() {
    return inFlight.size() + responses.frames() >= NetSettings.IN_FLIGHT
        || connectionEvents.isBacklogged()
        || partitions.isFull()
        || inFlightBytes >= NetSettings.IN_FLIGHT_BYTES
        || responses.heapBytes() >= NetSettings.UNSENT_BYTES;
  }

  /**
   * Returns whether the request in {@code frame} may start now, that is, if nothing is in flight or
   * if it continues a series of produce requests or offset commits, whose handlers append in order,
   * so that they share flushes. Other requests wait, because clients rely on a response being at
   * least as recent as the preceding responses. If ListOffsets overtook a waiting fetch, the client
   * could receive an end offset below that of the records it then reads.
   */
  boolean mayStart(ByteBuffer frame) {
    if (inFlight.isEmpty()) {
      return true;
    }
    short running = inFlight.getLast().apiKey();
    return (running == ApiKeys.PRODUCE.id || running == ApiKeys.OFFSET_COMMIT.id)
        && frame.remaining() >= Short.BYTES
        && frame.getShort(frame.position()) == running;
  }

  /**
   * Called when the request in {@code frame} must wait for in-flight requests. A fetch that is
   * waiting for records is then completed early, unless the new request is also a fetch that may
   * wait.
   */
  void onRequestWaits(ByteBuffer frame) {
    if (!RequestFrame.mayWait(frame, inbound.sizes().decodedBytes())) {
      connectionEvents.onRequestBlocked(inbound.nowMs());
    }
  }

  /** Returns the memory that a request must acquire, in addition to its frame, before it starts. */
  static long decodedBytes(RequestFrame.Decoded request) {
    return request.heapBytes() > NetSettings.UNCOUNTED_DECODED_BYTES ? request.heapBytes() : 0;
  }

  /**
   * Passes a request to its handler.
   *
   * @param isIdentified false for the ApiVersions request that precedes a login
   */
  void start(
      RequestFrame.Decoded request, ByteBuffer frame, RequestSink sink, boolean isIdentified) {
    if (request.body() instanceof ApiVersionsRequestData apiVersions) {
      ClientSoftware.of(apiVersions).ifPresent(client::setSoftware);
    }
    if (isIdentified) {
      client.link(sink, request.clientId());
    }
    ResponseSlot slot =
        add(
            request.api().id,
            request.version(),
            request.correlationId(),
            frame,
            decodedBytes(request));
    if (request.body() instanceof ProduceRequestData produce && client.software().isJava()) {
      partitions.add(slot, produce);
    }
    if (request.isUnacknowledged()) {
      slot.expectNoResponse();
    }
    sink.dispatch(
        new Request(
            request.api(),
            request.version(),
            request.body(),
            request.clientId(),
            remote,
            arrivedAt,
            client.principal(),
            client.software(),
            connectionEvents,
            sockets.loop(),
            frame.limit()),
        slot);
  }

  void start(RequestFrame.Admin request, ByteBuffer frame, RequestSink sink) {
    client.link(sink, request.clientId());
    sink.dispatchAdmin(
        new ClientCall.Admin(
            request.body(),
            request.clientId(),
            remote,
            arrivedAt,
            client.principal(),
            client.software(),
            connectionEvents,
            sockets.loop(),
            frame.limit()),
        add(AdminFrame.API_KEY, (short) 0, request.correlationId(), frame, 0));
  }

  /** Responds to an ApiVersions request of an unknown version using version 0, as Kafka does. */
  void start(RequestFrame.FutureApiVersions request, ByteBuffer frame) {
    add(ApiKeys.API_VERSIONS.id, (short) 0, request.correlationId(), frame, 0)
        .respond(ApiVersionsResponseBuilder.unsupportedVersion());
  }

  private ResponseSlot add(
      short apiKey, short version, int correlationId, ByteBuffer frame, long decodedBytes) {
    client.activity().onRequest(RequestKind.of(apiKey), Integer.BYTES + frame.limit());
    int frameBytes = frame.capacity();
    var slot =
        new ResponseSlot(
            this, apiKey, version, correlationId, frameBytes, decodedBytes, inbound.nowNs());
    inFlight.add(slot);
    inFlightBytes += frameBytes;
    return slot;
  }

  /**
   * Called when a handler has completed its request. Queues the responses that are next in order.
   */
  void onDone(ResponseSlot slot) {
    release(slot);
    if (closed) {
      return;
    }
    long nowNs = inbound.nowNs();
    while (!inFlight.isEmpty() && inFlight.peek().isDone()) {
      ResponseSlot done = inFlight.remove();
      inFlightBytes -= done.frameBytes();
      partitions.remove(done);
      sockets.traffic().onCompleted(done.apiKey(), nowNs - done.startNs());
      switch (done.outcome()) {
        case ResponseSlot.Outcome.Frame(ResponseFrame frame) -> {
          client.activity().onResponse(frame.sizeBytes());
          responses.add(frame);
        }
        case ResponseSlot.Outcome.Pending _, ResponseSlot.Outcome.NoResponse _ -> {}
        case ResponseSlot.Outcome.Disconnect(String reason) -> responses.closeWhenSent(reason);
      }
    }
    if (inFlight.isEmpty()) {
      connectionEvents.onAllCompleted();
    }
    afterResponses.run();
  }

  private void release(ResponseSlot slot) {
    if (slot.decodedBytes() > 0) {
      inbound.memory().release(RequestMemory.Kind.DECODED, slot.decodedBytes());
    }
    int frameBytes = slot.frameBytes();
    if (RequestMemory.Kind.ofFrame(frameBytes) == RequestMemory.Kind.LARGE) {
      // The handler's stack still refers to the frame, and the heap may not hold two of this size.
      sockets.loop().execute(() -> inbound.memory().release(frameBytes));
    } else {
      inbound.memory().release(frameBytes);
    }
  }

  /** Returns the maximum heap size of a response. May be called on any thread. */
  long maxResponseBytes() {
    return inbound.sizes().responseBytes();
  }

  /** Reports a response that exceeds {@link #maxResponseBytes}. May be called on any thread. */
  void onResponseTooLarge(String apiName) {
    inbound.onOverload(
        remote.getAddress(),
        Overload.RESPONSE_TOO_LARGE,
        "the response to the %s request exceeds %d bytes".formatted(apiName, maxResponseBytes()));
  }

  /** Discards pending responses and notifies handlers that the client has disconnected. */
  void close() {
    closed = true;
    pause.close();
    client.close();
    connectionEvents.end();
  }
}
