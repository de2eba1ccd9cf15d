package io.dure.net;

import io.dure.base.Clock;
import io.dure.base.MemoryShare;
import io.dure.base.NodeId;
import io.dure.runtime.loop.MemoryAccounts;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import io.dure.wire.RequestSink;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * State shared by all incoming connections: limits, request memory, and the handlers for requests
 * and peer messages. Thread-safe.
 */
final class InboundConnections {
  /** Receives messages from connections opened by peers. Called on the connection's event loop. */
  interface PeerStreams {
    /** Responds to a hello. After a Welcome, the connection carries only that peer's messages. */
    PeerHello.Response onHello(PeerHello hello, Connection connection);

    /** Rejects a peer that uses a different protocol version. */
    PeerHello.Response.Rejection onOtherVersion(short version);

    /**
     * Handles a join token presented by a new broker at {@code host}. The callback is invoked once,
     * on any thread.
     */
    void onJoin(String token, String host, Consumer<JoinRequest.Response> done);

    /** Handles a frame from an accepted peer. Returns false if the frame is malformed. */
    boolean onFrame(PeerHello from, Connection connection, ByteBuffer frame);

    void onClosed(NodeId from, Connection connection);
  }

  private final NetSettings settings;
  private final Clock clock;
  private final RequestMemory memory;
  private final PeerStreams peers;
  private final BrokerSecurity brokers;
  private final RejectionLog rejections;
  private final RejectionLog failedLogins;
  private final RejectionLog overloads;
  private final RequestMemory loginMemory;
  private final MemoryAccounts accounts;
  private final RequestSizes sizes;
  private final ResponseMemory responseMemory;
  private final AtomicInteger connections = new AtomicInteger();
  private volatile int maxConnections;
  private volatile Optional<RequestSink> sink = Optional.empty();
  private final Set<Runnable> waitingForSink = new LinkedHashSet<>();

  InboundConnections(
      NetSettings settings,
      MemoryAccounts accounts,
      Clock clock,
      BrokerSecurity brokers,
      PeerStreams peers) {
    this.brokers = brokers;
    this.rejections = new RejectionLog(clock);
    this.failedLogins = new RejectionLog(clock);
    this.settings = settings;
    this.maxConnections = settings.maxConnections();
    this.clock = clock;
    this.peers = peers;
    this.overloads = new RejectionLog(clock);
    this.accounts = accounts;
    this.sizes = new RequestSizes(accounts);
    this.memory =
        new RequestMemory(
            settings.requestBytes(),
            sizes::frameBytes,
            bytes -> accounts.add(MemoryShare.REQUESTS, bytes));
    this.loginMemory =
        new RequestMemory(Math.min(NetSettings.LOGIN_BYTES, accounts.budget().heapBytes() / 64));
    this.responseMemory = new ResponseMemory(accounts);
  }

  NetSettings settings() {
    return settings;
  }

  /** Returns the effective limit, which may differ from the value in {@link #settings}. */
  int maxConnections() {
    return maxConnections;
  }

  void setMaxConnections(int limit) {
    maxConnections = limit;
  }

  long nowMs() {
    return clock.nowMs();
  }

  long nowNs() {
    return clock.nowNs();
  }

  RequestMemory memory() {
    return memory;
  }

  /** Returns the memory pool for requests from clients that have not authenticated yet. */
  RequestMemory loginMemory() {
    return loginMemory;
  }

  RequestSizes sizes() {
    return sizes;
  }

  ResponseMemory responseMemory() {
    return responseMemory;
  }

  /** Counts and logs a client connection that is closed for lack of memory. */
  void onOverload(InetAddress client, Overload kind, String detail) {
    if (kind.isEviction()) {
      accounts.countEvictions(kind.share(), 1);
    } else {
      accounts.countRejection(kind.share());
    }
    overloads.overloaded(client, kind, detail);
  }

  /** Logs that a connection is closed because of {@code max.connections}. */
  void onTooManyConnections() {
    overloads.tooManyConnections(maxConnections);
  }

  PeerStreams peers() {
    return peers;
  }

  BrokerSecurity brokers() {
    return brokers;
  }

  RejectionLog rejections() {
    return rejections;
  }

  RejectionLog failedLogins() {
    return failedLogins;
  }

  /** Returns the request sink, or empty until this broker accepts requests. */
  Optional<RequestSink> sink() {
    return sink;
  }

  void open(RequestSink requests) {
    List<Runnable> waiting;
    synchronized (waitingForSink) {
      sink = Optional.of(requests);
      waiting = List.copyOf(waitingForSink);
      waitingForSink.clear();
    }
    waiting.forEach(Runnable::run);
  }

  /** Runs {@code again} once, on any thread, when {@link #sink} is present. */
  void whenOpen(Runnable again) {
    synchronized (waitingForSink) {
      if (sink.isEmpty()) {
        waitingForSink.add(again);
        return;
      }
    }
    again.run();
  }

  /** Cancels {@link #whenOpen}. */
  void cancelWhenOpen(Runnable again) {
    synchronized (waitingForSink) {
      waitingForSink.remove(again);
    }
  }

  /** Returns the number of connections waiting for {@link #open}. */
  int waitingForSink() {
    synchronized (waitingForSink) {
      return waitingForSink.size();
    }
  }

  /**
   * Counts a new connection. Returns false without counting it if there are too many. Some
   * connections are accepted above the client limit because they may be from peers; see {@link
   * #isOverClientLimit}.
   */
  boolean tryAdd() {
    if (connections.incrementAndGet() > maxConnections + (long) NetSettings.PEER_RESERVE) {
      connections.decrementAndGet();
      return false;
    }
    return true;
  }

  /** Returns whether the client limit is exceeded, so that only peer connections may be added. */
  boolean isOverClientLimit() {
    return connections.get() > maxConnections;
  }

  void disconnected() {
    connections.decrementAndGet();
  }
}
