package io.dure.net;

import io.dure.base.Endpoint;
import io.dure.wire.AdminFrame;
import io.dure.wire.ApiVersionsResponseBuilder;
import io.dure.wire.ClientCall;
import io.dure.wire.ClientSoftware;
import io.dure.wire.Request;
import io.dure.wire.RequestFrame;
import io.dure.wire.RequestSink;
import io.dure.wire.ResponseFrame;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The requests of one client connection that have been started and not answered: sends the
 * responses in the order of the requests, whatever the order in which handlers complete them. Only
 * produce requests are processed at the same time. Confined to the connection's event loop.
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
  private final ConnectionPause pause;
  private final ConnectionEvents connectionEvents;

  /** The client library, as the connection's last ApiVersions request named it. */
  private ClientSoftware software = ClientSoftware.UNKNOWN;

  private String principal = Request.ANONYMOUS;
  private boolean closed;

  /**
   * @param arrivedAt the address of this broker that the client connected to
   * @param afterResponses called whenever a request was completed and the responses that are next
   *     in order are queued, and when a pause is over
   */
  RequestPipeline(
      InetSocketAddress remote,
      Endpoint arrivedAt,
      SocketLoop sockets,
      InboundConnections inbound,
      SendQueue responses,
      Runnable afterResponses) {
    this.remote = remote;
    this.arrivedAt = arrivedAt;
    this.sockets = sockets;
    this.inbound = inbound;
    this.responses = responses;
    this.afterResponses = afterResponses;
    this.pause = new ConnectionPause(sockets, inbound, afterResponses);
    this.connectionEvents = new ConnectionEvents(pause::extend, () -> responses.closeWhenSent(""));
  }

  SocketLoop sockets() {
    return sockets;
  }

  /** Sets who sends the requests that are started from now on, in Kafka's notation. */
  void identify(String sender) {
    principal = sender;
  }

  boolean isEmpty() {
    return inFlight.isEmpty();
  }

  /** True while the client has to wait for its quotas: see {@link ConnectionEvents#pause}. */
  boolean isPaused() {
    return pause.isOn();
  }

  /** True while so much is in flight or unsent that no further request may be started. */
  boolean isFull() {
    return inFlight.size() + responses.frames() >= NetSettings.IN_FLIGHT
        || inFlightBytes >= NetSettings.IN_FLIGHT_BYTES
        || responses.heapBytes() >= NetSettings.UNSENT_BYTES;
  }

  /**
   * Whether the request in {@code frame} may be started now: if nothing is in flight, or if both it
   * and the requests in flight are produce requests. Clients rely on a response being no older than
   * the responses before it. If ListOffsets overtook a waiting fetch, the client could get an end
   * offset below that of the records it then reads.
   */
  boolean mayStart(ByteBuffer frame) {
    return inFlight.isEmpty()
        || (inFlight.peekLast().apiKey() == ApiKeys.PRODUCE.id
            && frame.remaining() >= Short.BYTES
            && frame.getShort(frame.position()) == ApiKeys.PRODUCE.id);
  }

  /**
   * The request in {@code frame} waits for those in flight. A fetch that is waiting for records is
   * answered early then, unless the request behind it is a fetch that may wait, too.
   */
  void onRequestWaits(ByteBuffer frame) {
    if (!RequestFrame.mayWait(frame, inbound.sizes().decodedBytes())) {
      connectionEvents.awaited(inbound.nowMs());
    }
  }

  /** The memory that a request must take besides its frame before it is started. */
  static long decodedBytes(RequestFrame.Decoded request) {
    return request.heapBytes() > NetSettings.UNCOUNTED_DECODED_BYTES ? request.heapBytes() : 0;
  }

  /** Hands a request to its handler. */
  void start(RequestFrame.Decoded request, ByteBuffer frame, RequestSink sink) {
    ResponseSlot slot =
        add(
            request.api().id,
            request.version(),
            request.correlationId(),
            frame.capacity(),
            decodedBytes(request));
    if (request.body() instanceof ApiVersionsRequestData apiVersions) {
      software = ClientSoftware.of(apiVersions).orElse(software);
    }
    sink.dispatch(
        new Request(
            request.api(),
            request.version(),
            request.body(),
            request.clientId(),
            remote,
            arrivedAt,
            principal,
            software,
            connectionEvents,
            sockets.loop(),
            frame.limit()),
        slot);
  }

  void start(RequestFrame.Admin request, ByteBuffer frame, RequestSink sink) {
    sink.dispatchAdmin(
        new ClientCall.Admin(
            request.body(),
            request.clientId(),
            remote,
            arrivedAt,
            principal,
            software,
            connectionEvents,
            sockets.loop(),
            frame.limit()),
        add(AdminFrame.API_KEY, (short) 0, request.correlationId(), frame.capacity(), 0));
  }

  /** Answers an ApiVersions request of an unknown version, in version 0, as Kafka does. */
  void start(RequestFrame.FutureApiVersions request, ByteBuffer frame) {
    add(ApiKeys.API_VERSIONS.id, (short) 0, request.correlationId(), frame.capacity(), 0)
        .answer(ApiVersionsResponseBuilder.unsupportedVersion());
  }

  private ResponseSlot add(
      short apiKey, short version, int correlationId, int frameBytes, long decodedBytes) {
    var slot =
        new ResponseSlot(
            this, apiKey, version, correlationId, frameBytes, decodedBytes, inbound.nowNs());
    inFlight.add(slot);
    inFlightBytes += frameBytes;
    return slot;
  }

  /** A handler has completed its request: queues the responses that are next in order. */
  void onDone(ResponseSlot slot) {
    release(slot);
    if (closed) {
      return;
    }
    long nowNs = inbound.nowNs();
    while (!inFlight.isEmpty() && inFlight.peek().isDone()) {
      ResponseSlot done = inFlight.remove();
      inFlightBytes -= done.frameBytes();
      sockets.traffic().onAnswered(done.apiKey(), nowNs - done.takenNs());
      switch (done.outcome()) {
        case ResponseSlot.Outcome.Frame(ResponseFrame frame) -> responses.add(frame);
        case ResponseSlot.Outcome.Pending _, ResponseSlot.Outcome.Silence _ -> {}
        case ResponseSlot.Outcome.HangUp(String reason) -> responses.closeWhenSent(reason);
      }
    }
    if (inFlight.isEmpty()) {
      connectionEvents.onAnswered();
    }
    afterResponses.run();
  }

  private void release(ResponseSlot slot) {
    if (slot.decodedBytes() > 0) {
      inbound.memory().give(RequestMemory.Kind.DECODED, slot.decodedBytes());
    }
    int frameBytes = slot.frameBytes();
    if (RequestMemory.Kind.ofFrame(frameBytes) == RequestMemory.Kind.LARGE) {
      // The handler's stack still refers to the frame, and the heap may not hold two of this size.
      sockets.loop().execute(() -> inbound.memory().give(frameBytes));
    } else {
      inbound.memory().give(frameBytes);
    }
  }

  /** The limit of one response on the heap. Callable from any thread. */
  long maxResponseBytes() {
    return inbound.sizes().responseBytes();
  }

  /** Reports a response above {@link #maxResponseBytes}. Callable from any thread. */
  void onResponseTooLarge(String apiName) {
    inbound.onOverload(
        remote.getAddress(),
        Overload.RESPONSE_TOO_LARGE,
        "the response to its %s request exceeds %d bytes".formatted(apiName, maxResponseBytes()));
  }

  /** Drops the responses that are still to come, and tells handlers that the client is gone. */
  void close() {
    closed = true;
    pause.close();
    connectionEvents.end();
  }
}
