package io.dure.net.listener;

import io.dure.base.Clock;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.memory.MemoryBudgets;
import io.dure.net.BrokerSecurity;
import io.dure.net.Connection;
import io.dure.net.InboundConnections;
import io.dure.net.NetSettings;
import io.dure.net.SocketLoop;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The listener at a voter's address in {@code controller.quorum.voters}. It rejects every hello
 * with the address of the inter-broker listener, and never responds to a Kafka request. It
 * therefore gives no access to the cluster, even if it is less secure than the inter-broker
 * listener. Its connections have their own small limits.
 */
public final class ControllerListener {
  private static final int MAX_FRAME_BYTES = 64 << 10;
  private static final long REQUEST_BYTES = 1 << 20;
  private static final long BUDGET_BYTES = 64 * REQUEST_BYTES;
  private static final long IDLE_MS = 10_000;
  private static final int MAX_CONNECTIONS = 64;

  private final Listener listener;

  private ControllerListener(Listener listener) {
    this.listener = listener;
  }

  /**
   * Binds the address.
   *
   * @param self this broker's hello; only its ID, process and inter-broker address are disclosed
   */
  public static ControllerListener bind(
      Endpoint address,
      List<SocketLoop> loops,
      Clock clock,
      BrokerSecurity security,
      PeerHello self)
      throws IOException {
    var disclosed =
        new PeerHello(
            self.node(), self.process(), Optional.empty(), self.endpoint(), List.of(), List.of());
    var settings = new NetSettings(MAX_FRAME_BYTES, REQUEST_BYTES, IDLE_MS, MAX_CONNECTIONS, 0);
    var memory = MemoryBudgets.ofHeap(BUDGET_BYTES);
    var inbound =
        new InboundConnections(settings, memory, clock, security, new Redirect(disclosed));
    return new ControllerListener(Listener.bind(address, loops, inbound, security.listener()));
  }

  /** Starts accepting connections. The event loops must be running. */
  public void start() {
    listener.start();
  }

  private record Redirect(PeerHello self) implements InboundConnections.PeerStreams {
    private String reason() {
      return "this is the controller listener of broker %d; its inter-broker listener is at %s"
          .formatted(self.node().value(), self.endpoint());
    }

    @Override
    public PeerHello.Response onHello(PeerHello hello, Connection connection) {
      return new PeerHello.Response.Rejection(reason(), self);
    }

    @Override
    public PeerHello.Response.Rejection onOtherVersion(short version) {
      return new PeerHello.Response.Rejection(PeerHello.versionMismatchMessage(version), self);
    }

    @Override
    public void onJoin(String token, String host, Consumer<JoinRequest.Response> done) {
      done.accept(new JoinRequest.Response.Rejected(reason()));
    }

    @Override
    public boolean onFrame(PeerHello from, Connection connection, ByteBuffer frame) {
      return false;
    }

    @Override
    public void onClosed(NodeId from, Connection connection) {}
  }
}
