package io.dure.net.peer;

import io.dure.base.Endpoint;
import io.dure.net.InboundConnections;
import io.dure.net.SocketLoop;
import io.dure.wire.PeerHello;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections on which the event loops send the messages of their replicas to one process of a
 * peer, so that no loop sends or encrypts for the others, and votes do not wait behind records. A
 * loop connects when it first has such a message. The connections are an optimization: while one is
 * not open, its messages use the control connection.
 *
 * <p>The exception is the first attempt after a dead connection, during which they are dropped. If
 * the path loses only large packets, records would otherwise block the control connection too.
 *
 * <p>Messages can overtake each other when the connection changes, which the protocol tolerates as
 * after a broken connection. They do not end a peer's withdrawal, because the announcement can
 * overtake them. These connections use the IP address of the control connection, and last only as
 * long as it does, because its handshake reveals duplicate IDs and outdated data directories. They
 * have a limit of their own, so they neither displace clients nor use the reserve for control
 * connections.
 *
 * <p>A broker accepts an eighth of {@code max.connections} of these connections in addition to
 * those of clients.
 */
final class ReplicationLinks {
  private static final Logger log = LoggerFactory.getLogger(ReplicationLinks.class);

  private static final long FIRST_RETRY_MS = 100;
  private static final long MAX_RETRY_MS = 30_000;

  /** Connections tend to break together, and often with the control connection. */
  private static final long LOSS_REPORT_DELAY_MS = 100;

  private final List<LoopLink> byLoop;
  private final InboundConnections inbound;
  private final Endpoint address;
  private final InetAddress resolved;
  private final PeerHello peer;
  private final Supplier<PeerHello> self;
  private final Runnable onLoss;
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicBoolean isLossPending = new AtomicBoolean();
  private final Runnable onSilence;
  private volatile boolean isClosed;

  /**
   * @param control the control connection, whose IP address the links use
   * @param peer the hello with which the peer has accepted the control connection
   * @param onLoss runs on the first event loop after messages may have been lost
   * @param onSilence runs on the loop of an open link that has turned out to be dead
   */
  ReplicationLinks(
      List<SocketLoop> loops,
      InboundConnections inbound,
      PeerConnection control,
      PeerHello peer,
      Supplier<PeerHello> self,
      Runnable onLoss,
      Runnable onSilence) {
    this.byLoop =
        IntStream.range(0, loops.size()).mapToObj(it -> new LoopLink(it, loops.get(it))).toList();
    this.inbound = inbound;
    this.address = control.address();
    this.resolved = control.resolved();
    this.peer = peer;
    this.self = self;
    this.onLoss = onLoss;
    this.onSilence = onSilence;
  }

  /** Called before the first use if the previous control connection to the peer was dead. */
  void avoidControlConnection() {
    byLoop.forEach(each -> each.avoidsControl = true);
  }

  /**
   * Returns the calling loop's link, or empty if the control connection should be used. Tries to
   * open the link if necessary.
   */
  Optional<PeerConnection> use(int loop) {
    return byLoop.get(loop).use();
  }

  /** Returns the bytes that wait on all links, which share one limit. Callable from any thread. */
  long queuedBytes() {
    return queuedBytes.get();
  }

  /** Closes the links permanently. Called on the first event loop. */
  void close() {
    isClosed = true;
    byLoop.forEach(
        each -> each.sockets.loop().run(() -> each.link.ifPresent(PeerConnection::discard)));
  }

  private void reportLoss() {
    if (!isLossPending.getAndSet(true)) {
      Runnable report =
          () -> {
            isLossPending.set(false);
            if (!isClosed) {
              onLoss.run();
            }
          };
      byLoop.getFirst().sockets.loop().schedule(LOSS_REPORT_DELAY_MS, report);
    }
  }

  /** The link of one event loop, to which it is confined. */
  private final class LoopLink implements PeerConnection.Owner {
    private final int index;
    private final SocketLoop sockets;
    private Optional<PeerConnection> link = Optional.empty();
    private boolean isOpen;
    private boolean avoidsControl;
    private long openedMs;
    private long nextAttemptMs = Long.MIN_VALUE;
    private long retryMs = FIRST_RETRY_MS;

    LoopLink(int index, SocketLoop sockets) {
      this.index = index;
      this.sockets = sockets;
    }

    Optional<PeerConnection> use() {
      if (link.isEmpty() && !isClosed && inbound.nowMs() >= nextAttemptMs) {
        var connection = new PeerConnection(address, sockets, inbound, queuedBytes, this);
        link = Optional.of(connection);
        connection.connect(resolved);
      }
      return isOpen || avoidsControl ? link : Optional.empty();
    }

    @Override
    public PeerHello self() {
      return self.get().toReplicate(index);
    }

    @Override
    public void onResponse(PeerConnection connection, PeerHello.Response response) {
      switch (response) {
        case PeerHello.Response.Rejection(String reason, PeerHello _) -> connection.close(reason);
        case PeerHello.Response.Welcome(PeerHello responder) -> {
          isOpen = responder.process().equals(peer.process());
          if (isOpen) {
            connection.open();
            openedMs = connection.confirmedMs();
            if (avoidsControl) {
              avoidsControl = false;
              reportLoss();
            }
          } else {
            connection.close("another process has responded");
          }
        }
      }
    }

    @Override
    public void onClosed(ConnectionFailure failure) {
      if (isOpen || avoidsControl) {
        reportLoss();
      }
      if (isOpen && link.orElseThrow().confirmedMs() > openedMs) {
        retryMs = FIRST_RETRY_MS;
      }
      link = Optional.empty();
      isOpen = false;
      avoidsControl = failure.kind() == ConnectionFailure.Kind.SILENT;
      log.debug("a replication connection to {} has closed: {}", address, failure.reason());
      if (avoidsControl) {
        onSilence.run();
        return; // the next attempt needs no delay, because this one has lasted for seconds
      }
      if (retryMs == MAX_RETRY_MS && !isClosed) {
        inbound
            .rejections()
            .connectFailed(
                address, failure.reason() + "; replicating through the control connection");
      }
      nextAttemptMs = inbound.nowMs() + retryMs;
      retryMs = Math.min(MAX_RETRY_MS, 2 * retryMs);
    }

    @Override
    public void onQueueDrained() {
      reportLoss();
    }
  }
}
