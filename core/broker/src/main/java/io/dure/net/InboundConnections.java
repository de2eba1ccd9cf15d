package io.dure.net;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.config.NetworkKeys;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudgets;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import io.dure.wire.RequestSink;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * State shared by all incoming connections: limits, request memory, and the handlers for requests
 * and peer messages. Thread-safe.
 */
public final class InboundConnections {
  /** Receives messages from connections opened by peers. Called on the connection's event loop. */
  public interface PeerStreams {
    /** Responds to a hello. After a Welcome, the connection carries only that peer's messages. */
    PeerHello.Response onHello(PeerHello hello, Connection connection);

    /** Returns the event loop that must read a peer's connection, if that matters. */
    default Optional<SocketLoop> loopFor(PeerHello hello) {
      return Optional.empty();
    }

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
  private final MemoryBudgets budgets;
  private final RequestSizes sizes;
  private final ResponseMemory responseMemory;
  private final ConnectionSlots slots;
  private final RejectionLog excesses;
  private final DependentProducers producers;
  private volatile Optional<RequestSink> sink = Optional.empty();
  private final Set<Runnable> waitingForSink = new LinkedHashSet<>();

  public InboundConnections(
      NetSettings settings,
      MemoryBudgets budgets,
      Clock clock,
      BrokerSecurity brokers,
      PeerStreams peers) {
    this.brokers = brokers;
    this.rejections = new RejectionLog(clock);
    this.failedLogins = new RejectionLog(clock);
    this.settings = settings;
    this.slots = new ConnectionSlots(settings.maxConnections());
    this.excesses = new RejectionLog(clock);
    this.producers = new DependentProducers(clock);
    this.clock = clock;
    this.peers = peers;
    this.overloads = new RejectionLog(clock);
    this.budgets = budgets;
    this.sizes = new RequestSizes(budgets);
    this.memory =
        new RequestMemory(
            settings.requestBytes(), sizes::frameBytes, budgets.of(Budget.REQUESTS)::add);
    this.loginMemory =
        new RequestMemory(Math.min(NetSettings.LOGIN_BYTES, budgets.heapBytes() / 64));
    this.responseMemory = new ResponseMemory(budgets);
  }

  public NetSettings settings() {
    return settings;
  }

  public ConnectionSlots slots() {
    return slots;
  }

  public DependentProducers producers() {
    return producers;
  }

  public long nowMs() {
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
      budgets.of(kind.budget()).countEvictions(1);
    } else {
      budgets.of(kind.budget()).countRejection("a client connection");
    }
    overloads.overloaded(client, kind, detail);
  }

  /** Counts and logs a connection that is closed because of a limit. Called on {@code sockets}. */
  public void onExcess(SocketLoop sockets, InetAddress client, ConnectionSlots.Excess excess) {
    sockets.traffic().onRejected();
    excesses.overLimit(client, excess);
  }

  /**
   * Counts a new client connection against the rates. Returns its delay, or empty if it must be
   * closed. Called on {@code sockets}.
   */
  public OptionalLong delayMs(SocketLoop sockets, InetAddress client, List<ConnectionRate> rates) {
    var delay = ConnectionRate.Delay.acquire(rates, nowMs());
    if (delay.ms() > ConnectionRate.MAX_WAIT_MS) {
      onExcess(
          sockets,
          client,
          new ConnectionSlots.Excess(NetworkKeys.CONNECTION_RATE.key(), delay.perSecond()));
      return OptionalLong.empty();
    }
    if (delay.ms() > 0) {
      sockets.traffic().onDelayed();
      excesses.delayed(delay.perSecond());
    }
    return OptionalLong.of(delay.ms());
  }

  PeerStreams peers() {
    return peers;
  }

  public BrokerSecurity brokers() {
    return brokers;
  }

  public RejectionLog rejections() {
    return rejections;
  }

  RejectionLog failedLogins() {
    return failedLogins;
  }

  /** Returns the request sink, or empty until this broker accepts requests. */
  Optional<RequestSink> sink() {
    return sink;
  }

  public void open(RequestSink requests) {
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
}
