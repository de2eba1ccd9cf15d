package io.dure.net.peer;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.net.InboundConnections;
import io.dure.net.SocketLoop;
import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections on which the event loops send the messages of their replicas to one process of a
 * peer, so that no loop sends or encrypts for the others, and votes do not wait behind records. A
 * loop connects when it first has such a message. The connections are an optimization: while one is
 * not open, its messages use the control connection.
 */
final class ReplicationLinks {
  private static final Logger log = LoggerFactory.getLogger(ReplicationLinks.class);

  /** The peer sends a byte every second. Without it, a blocked path would go unnoticed. */
  private static final long SILENCE_MS = 4_000;

  private static final long CHECK_MS = 1_000;
  private static final long FIRST_RETRY_MS = 100;
  private static final long MAX_RETRY_MS = 30_000;

  /** Connections tend to break together, and often with the control connection. */
  private static final long LOSS_REPORT_DELAY_MS = 100;

  private final List<LoopLink> byLoop;
  private final InboundConnections inbound;
  private final Endpoint address;
  private final PeerHello peer;
  private final Supplier<PeerHello> self;
  private final Runnable onLoss;
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicBoolean isLossPending = new AtomicBoolean();
  private volatile boolean isClosed;

  /**
   * @param peer the hello with which the peer has accepted the control connection
   * @param onLoss runs on the first event loop after messages may have been lost
   */
  ReplicationLinks(
      List<SocketLoop> loops,
      InboundConnections inbound,
      Endpoint address,
      PeerHello peer,
      Supplier<PeerHello> self,
      Runnable onLoss) {
    this.byLoop = loops.stream().map(LoopLink::new).toList();
    this.inbound = inbound;
    this.address = address;
    this.peer = peer;
    this.self = self;
    this.onLoss = onLoss;
  }

  /** Returns the calling loop's link if it is open, and otherwise tries to open it. */
  Optional<PeerLink> use(int loop) {
    return byLoop.get(loop).use();
  }

  /** Returns the bytes that wait on all links, which share one limit. Callable from any thread. */
  long queuedBytes() {
    return queuedBytes.get();
  }

  /** Closes the links permanently. Called on the first event loop. */
  void close() {
    isClosed = true;
    byLoop.forEach(each -> each.sockets.loop().run(() -> each.link.ifPresent(PeerLink::retire)));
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
  private final class LoopLink implements PeerLink.Owner {
    private final SocketLoop sockets;
    private Optional<PeerLink> link = Optional.empty();
    private boolean isOpen;
    private long heardMs;
    private long nextAttemptMs = Long.MIN_VALUE;
    private long retryMs = FIRST_RETRY_MS;

    LoopLink(SocketLoop sockets) {
      this.sockets = sockets;
    }

    Optional<PeerLink> use() {
      if (link.isEmpty()
          && !isClosed
          && peer.versions().hasReplicationConnections()
          && inbound.nowMs() >= nextAttemptMs) {
        link = Optional.of(new PeerLink(address, sockets, inbound, queuedBytes, this));
        link.get().dial();
      }
      return isOpen ? link : Optional.empty();
    }

    @Override
    public PeerHello self() {
      return self.get().toReplicate();
    }

    @Override
    public boolean welcomed(PeerLink opened, PeerHello responder) {
      isOpen = responder.process().equals(peer.process());
      heardMs = inbound.nowMs();
      checkSilence(opened);
      return isOpen;
    }

    private void checkSilence(PeerLink opened) {
      if (isOpen && link.equals(Optional.of(opened))) {
        if (inbound.nowMs() - heardMs > SILENCE_MS) {
          opened.close("timed out");
        } else {
          sockets.loop().schedule(CHECK_MS, () -> checkSilence(opened));
        }
      }
    }

    @Override
    public boolean onData() {
      heardMs = inbound.nowMs();
      retryMs = FIRST_RETRY_MS;
      return true;
    }

    @Override
    public void closed(PeerLink ended, Optional<NodeId> openTo, String reason) {
      ended.retire();
      link = Optional.empty();
      isOpen = false;
      if (retryMs == MAX_RETRY_MS && !isClosed) {
        inbound
            .rejections()
            .connectFailed(address, reason + "; replicating through the control connection");
      }
      log.debug("a replication connection to {} has closed: {}", address, reason);
      nextAttemptMs = inbound.nowMs() + retryMs;
      retryMs = Math.min(MAX_RETRY_MS, 2 * retryMs);
      openTo.ifPresent(_ -> reportLoss());
    }

    @Override
    public void onQueueDrained(NodeId to) {
      reportLoss();
    }
  }
}
