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
 * State shared by all incoming connections: limits, request memory, and where requests and peer
 * messages go. Safe for all threads.
 */
final class InboundConnections {
  /**
   * Receives the messages of the connections that peers have opened. Called on the connection's
   * event loop.
   */
  interface PeerStreams {
    /** Answers a hello. After a Welcome the connection carries only messages of that peer. */
    PeerHello.Answer onHello(PeerHello hello, Connection connection);

    /** Refuses a peer whose protocol has another version. */
    PeerHello.Answer.Refusal onOtherVersion(short version);

    /** Responds to a new node at {@code host} that shows a join token, once and on any thread. */
    void onJoin(String token, String host, Consumer<JoinRequest.Answer> done);

    /** Takes a frame of a peer that was welcomed. Returns false if the frame is malformed. */
    boolean onFrame(PeerHello from, Connection connection, ByteBuffer frame);

    void onClosed(NodeId from, Connection connection);
  }

  private final NetSettings settings;
  private final Clock clock;
  private final RequestMemory memory;
  private final PeerStreams peers;
  private final BrokerSecurity brokers;
  private final RefusalLog refusals;
  private final RefusalLog failedLogins;
  private final RefusalLog overloads;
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
    this.refusals = new RefusalLog(clock);
    this.failedLogins = new RefusalLog(clock);
    this.settings = settings;
    this.maxConnections = settings.maxConnections();
    this.clock = clock;
    this.peers = peers;
    this.overloads = new RefusalLog(clock);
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

  /** The limit in force, which may differ from the one in {@link #settings}. */
  int maxConnections() {
    return maxConnections;
  }

  void allow(int connectionsAtATime) {
    maxConnections = connectionsAtATime;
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

  /** Memory for requests of clients that have not logged in yet. */
  RequestMemory loginMemory() {
    return loginMemory;
  }

  RequestSizes sizes() {
    return sizes;
  }

  ResponseMemory responseMemory() {
    return responseMemory;
  }

  /** Counts and logs that a client's connection is closed for lack of memory. */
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

  RefusalLog refusals() {
    return refusals;
  }

  RefusalLog failedLogins() {
    return failedLogins;
  }

  /** Empty until this broker accepts requests. */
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
  void doesNotWait(Runnable again) {
    synchronized (waitingForSink) {
      waitingForSink.remove(again);
    }
  }

  /** Number of connections that wait for {@link #open}. */
  int waitingForSink() {
    synchronized (waitingForSink) {
      return waitingForSink.size();
    }
  }

  /**
   * Counts one more connection. Returns false, without counting it, if there are too many. Some are
   * accepted beyond the limit for clients, because they may be peers: see {@link #isCrowded}.
   */
  boolean tryAdd() {
    if (connections.incrementAndGet() > maxConnections + (long) NetSettings.PEER_RESERVE) {
      connections.decrementAndGet();
      return false;
    }
    return true;
  }

  /** True if only connections of peers may be added. */
  boolean isCrowded() {
    return connections.get() > maxConnections;
  }

  void disconnected() {
    connections.decrementAndGet();
  }
}
