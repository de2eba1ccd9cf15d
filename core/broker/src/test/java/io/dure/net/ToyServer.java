package io.dure.net;

import io.dure.base.DataDirectoryHistory;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.memory.MemoryBudgets;
import io.dure.net.listener.Listener;
import io.dure.net.peer.PeerEvents;
import io.dure.net.peer.PeerLinks;
import io.dure.net.tls.Tls;
import io.dure.runtime.loop.EventLoop;
import io.dure.runtime.loop.SystemClock;
import io.dure.runtime.peer.PeerMessage;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import io.dure.wire.RequestSink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * A real listener and real peer connections on real event loops, with request handlers that the
 * test supplies.
 */
final class ToyServer implements AutoCloseable {
  private final List<EventLoop> loops = new ArrayList<>();
  private final List<SocketLoop> sockets = new ArrayList<>();
  final Listener listener;
  final PeerLinks peers;
  final MemoryBudgets memory = MemoryBudgets.ofHeap(256 << 20);
  final PeerHello hello;
  final Queue<String> events = new ConcurrentLinkedQueue<>();
  final Queue<PeerMessage> messages = new ConcurrentLinkedQueue<>();

  /** The threads that have read messages. */
  final Set<Thread> readers = ConcurrentHashMap.newKeySet();

  /** Runs on the event loop that decides about a hello. */
  volatile Runnable duringAdmission = () -> {};

  ToyServer(int node, int port, int loopCount, NetSettings settings) throws IOException {
    this(node, port, loopCount, settings, Optional.empty());
  }

  ToyServer(int node, int port, int loopCount, NetSettings settings, Optional<UUID> cluster)
      throws IOException {
    this(node, port, loopCount, settings, cluster, Optional.empty());
  }

  ToyServer(
      int node,
      int port,
      int loopCount,
      NetSettings settings,
      Optional<UUID> cluster,
      Optional<Tls> tls)
      throws IOException {
    this(
        node,
        port,
        loopCount,
        settings,
        cluster,
        new BrokerSecurity(new ListenerSecurity(tls, Optional.empty(), true), Optional.empty()));
  }

  ToyServer(
      int node,
      int port,
      int loopCount,
      NetSettings settings,
      Optional<UUID> cluster,
      BrokerSecurity security)
      throws IOException {
    var clock = new SystemClock();
    for (int i = 0; i < loopCount; i++) {
      var source = new SocketLoop();
      var loop =
          new EventLoop(
              "test-" + node + "-" + i,
              source,
              clock,
              (reason, cause) -> events.add("fatal " + reason));
      source.attach(loop);
      sockets.add(source);
      loops.add(loop);
    }
    UUID process = UUID.randomUUID();
    var introduction =
        new PeerHello(
            new NodeId(node),
            process,
            cluster,
            new Endpoint("127.0.0.1", port),
            List.of(),
            List.of());
    peers = new PeerLinks(sockets, clock, settings, memory, security, introduction, new Recorder());
    listener = Listener.bind(new Endpoint("127.0.0.1", port), sockets, peers, security.listener());
    hello =
        new PeerHello(
                new NodeId(node),
                process,
                cluster,
                new Endpoint("127.0.0.1", port()),
                List.of(),
                List.of())
            .withHistory(DataDirectoryHistory.NONE.with(process));
    peers.setHello(hello);
    loops.forEach(EventLoop::start);
    listener.start();
  }

  int port() {
    return listener.port();
  }

  Endpoint endpoint() {
    return hello.endpoint();
  }

  /** Blocks all event loops until {@code end} completes. */
  void pause(CompletableFuture<?> end) {
    loops.forEach(loop -> loop.execute(end::join));
  }

  /** Calls {@link SocketLoop#dismissClients} on the first loop. */
  boolean dismissClients() {
    return CompletableFuture.supplyAsync(sockets.getFirst()::dismissClients, loop(0)::execute)
        .join();
  }

  UnreadWrites unreadWrites() {
    return new UnreadWrites(sockets, new SystemClock());
  }

  EventLoop loop(int index) {
    return loops.get(index);
  }

  void open(RequestSink sink) {
    listener.open(sink);
  }

  @Override
  public void close() {
    loops.forEach(EventLoop::close);
    listener.close("test over");
  }

  private final class Recorder implements PeerEvents {
    @Override
    public void onAuthenticationFailed(Endpoint address, String reason) {}

    @Override
    public void onClosedImmediately(Endpoint address) {}

    @Override
    public void accepted(Endpoint address) {}

    @Override
    public void onPeerHello(PeerHello peer) {
      events.add("met " + peer.node().value());
    }

    @Override
    public void connected(NodeId peer) {
      events.add("connected " + peer.value());
    }

    @Override
    public void onPeerExited(NodeId peer) {
      events.add("gone " + peer.value());
    }

    @Override
    public void messages(NodeId from, List<PeerMessage> frame) {
      readers.add(Thread.currentThread());
      messages.addAll(frame);
    }

    @Override
    public Optional<UUID> missingProcess(PeerHello peer) {
      return Optional.empty();
    }

    @Override
    public void onMissingProcess(UUID process) {}

    @Override
    public Optional<String> rejection(PeerHello peer) {
      duringAdmission.run();
      return Optional.empty();
    }

    @Override
    public void join(String token, String host, Consumer<JoinRequest.Response> done) {
      done.accept(
          token.equals("valid")
              ? new JoinRequest.Response.Accepted("the CA")
              : new JoinRequest.Response.Rejected("its token is " + token));
    }

    @Override
    public void onHelloRejected(Optional<PeerHello> peer, String reason) {
      events.add("refused " + reason);
    }

    @Override
    public void onIncomingRejected(PeerHello peer) {}
  }
}
