package io.dure.mirror.link;

import io.dure.text.ErrorText;
import io.dure.wire.RequestFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * One socket to a source's broker, from the handshake to its last request. Any exception ends the
 * session. Confined to the link's thread.
 */
final class BrokerSession {
  private static final String CLIENT_ID = "dure-mirror";
  private static final int MAX_IN_FLIGHT = 16;
  private static final int MAX_HANDSHAKE_BYTES = 1 << 20;

  /** Limits the effect of an absurd throttle time. */
  private static final int MAX_THROTTLE_MS = 600_000;

  /** A request on the wire. A request of the handshake has no caller. */
  private record Sent(
      ApiKeys api, short version, int correlationId, Optional<PendingCall> pending) {}

  private final FramedSocket socket;
  private final Handshake handshake;
  private final ReceiveMemory memory;
  private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
  private int correlationId;
  private long throttledUntilMs;
  private boolean used;
  private boolean responded;

  BrokerSession(SourceSecurity.Prepared prepared, BrokerConnection.Shared shared)
      throws IOException {
    this.memory = shared.memory();
    this.handshake = new Handshake(prepared.login(), shared.clusterId());
    this.socket = new FramedSocket(prepared.addresses(), prepared.tls(), shared.selector(), memory);
    write(Handshake.FIRST, (short) 0, Optional.empty());
  }

  ConnectionStage stage() {
    return socket.setupStage().orElseGet(handshake::stage);
  }

  /** Returns whether a caller waits for a response. */
  boolean isBusy() {
    return !inFlight.isEmpty() && inFlight.getFirst().pending().isPresent();
  }

  boolean hasRoom() {
    return inFlight.size() < MAX_IN_FLIGHT;
  }

  /** Returns whether a caller has received a response. */
  boolean hasResponded() {
    return responded;
  }

  /** Returns whether the SASL session ends soon. Every session carries at least one request. */
  boolean isExpiring(long nowMs) {
    return (used && nowMs >= handshake.renewAtMs()) || nowMs - 1_000 >= handshake.renewAtMs();
  }

  long throttledUntilMs() {
    return throttledUntilMs;
  }

  /** Returns the time at which {@link #receive} must be called even without a socket event. */
  long dueMs() {
    return Math.min(socket.inputDueMs(), deadlineMs());
  }

  private long deadlineMs() {
    long deadlineMs = Long.MAX_VALUE;
    for (Sent sent : inFlight) {
      deadlineMs =
          Math.min(deadlineMs, sent.pending().map(PendingCall::deadlineMs).orElse(deadlineMs));
    }
    return deadlineMs;
  }

  /** Sends a request, or fails it if the source supports none of its versions. */
  void send(PendingCall pending) throws IOException {
    used = true;
    try {
      write(pending.call(), handshake.version(pending.call()), Optional.of(pending));
    } catch (LinkFailure | RuntimeException e) {
      pending.fail(ErrorText.of(e));
      return;
    }
    socket.flush();
  }

  private void write(SourceLink.Call call, short version, Optional<PendingCall> pending) {
    correlationId = (correlationId + 1) & Integer.MAX_VALUE;
    socket.add(
        RequestFrame.encode(
            call.api(), version, correlationId, CLIENT_ID, call.body().apply(version)));
    inFlight.add(new Sent(call.api(), version, correlationId, pending));
  }

  /** Handles the socket's events and the responses that have arrived. */
  void receive(long nowMs) throws IOException {
    if (socket.poll()) {
      for (var frame = read(); frame.isPresent(); frame = read()) {
        onFrame(frame.get(), nowMs);
      }
    }
    if (nowMs >= deadlineMs()) {
      throw new LinkFailure(FailureReasons.ofTimeout(ConnectionStage.READY));
    }
  }

  private Optional<ByteBuffer> read() throws IOException {
    try {
      return socket.read(
          handshake.stage() == ConnectionStage.READY
              ? memory.maxResponseBytes()
              : MAX_HANDSHAKE_BYTES,
          handshake.stage() == ConnectionStage.VERSIONS);
    } catch (LinkFailure.TooLarge e) {
      if (isBusy()) {
        inFlight.remove().pending().orElseThrow().fail(ErrorText.of(e), true);
      }
      throw e;
    }
  }

  private void onFrame(ByteBuffer frame, long nowMs) throws IOException {
    Sent sent = inFlight.peek();
    if (sent == null) {
      throw new LinkFailure("the source sent a response without a request");
    }
    ApiMessage body =
        switch (SourceFrames.decode(
            frame, sent.api(), sent.version(), sent.correlationId(), memory.maxDecodedBytes())) {
          case SourceResult.Ok<ApiMessage>(ApiMessage value) -> value;
          case SourceResult.Failed<ApiMessage>(String reason, _) -> throw new LinkFailure(reason);
        };
    inFlight.remove();
    int throttleMs = Math.min(SourceFrames.throttleTimeMs(body), MAX_THROTTLE_MS);
    if (throttleMs > 0) {
      throttledUntilMs = Math.max(throttledUntilMs, NetworkLink.nowMs() + throttleMs + 1);
    }
    if (sent.pending().isPresent()) {
      responded = true;
      sent.pending()
          .get()
          .complete(new SourceResult.Ok<>(new SourceLink.Response(sent.version(), body)));
      return;
    }
    Optional<SourceLink.Call> next = handshake.onResponse(body, nowMs);
    if (next.isPresent()) {
      write(next.get(), handshake.version(next.get()), Optional.empty());
      socket.flush();
    }
  }

  /** Closes the socket and fails the requests that were sent. */
  void close(String reason) {
    socket.close();
    while (!inFlight.isEmpty()) {
      inFlight.remove().pending().ifPresent(pending -> pending.fail(reason));
    }
  }
}
