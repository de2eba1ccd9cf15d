package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.broker.BrokerParts;
import io.dure.memory.MemoryBudgets;
import io.dure.net.login.Accounts;
import io.dure.net.login.Session;
import io.dure.runtime.loop.Loop;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import io.dure.wire.RequestFrame;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a connection is closed if its client does not complete authentication. */
class ConnectionLoginTest {
  private final List<String> closed = new ArrayList<>();
  private final List<ByteBuffer> freed = new ArrayList<>();
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private long nowMs;

  @SuppressWarnings("NullAway.Init")
  private ConnectionLogin login;

  private final class TestClock implements Clock {
    @Override
    public long nowMs() {
      return nowMs;
    }

    @Override
    public long nowNs() {
      return nowMs * 1_000_000;
    }

    @Override
    public long wallMs() {
      return nowMs;
    }
  }

  /** A loop that queues its tasks for the test to run. */
  private final class QueueingLoop implements Loop {
    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public boolean isCurrent() {
      return true;
    }

    @Override
    public void atTurnEnd(Runnable task) {}

    @Override
    public void schedule(long delayMs, Runnable task) {}
  }

  private record NoPeers() implements InboundConnections.PeerStreams {
    @Override
    public PeerHello.Response onHello(PeerHello hello, Connection connection) {
      throw new AssertionError(hello.toString());
    }

    @Override
    public PeerHello.Response.Rejection onOtherVersion(short version) {
      throw new AssertionError(version);
    }

    @Override
    public void onJoin(String token, String host, Consumer<JoinRequest.Response> done) {
      throw new AssertionError("unexpected join request");
    }

    @Override
    public boolean onFrame(PeerHello from, Connection connection, ByteBuffer frame) {
      return false;
    }

    @Override
    public void onClosed(NodeId from, Connection connection) {}
  }

  private final class Host implements ConnectionLogin.Host, SocketLoop.Channel {
    @Override
    public boolean isCertifiedBroker() {
      return false;
    }

    @Override
    public void onAuthenticated(Session session, String clientId) {}

    @Override
    public void onFailed(Optional<String> user, String clientId) {}

    @Override
    public void free(ByteBuffer frame) {
      freed.add(frame);
    }

    @Override
    public void resume() {}

    @Override
    public void close(String reason) {
      closed.add(reason);
    }

    @Override
    public void onReady(SelectionKey key) {}

    @Override
    public void flush() {}

    @Override
    public void check() {}
  }

  @BeforeEach
  void accept() throws Exception {
    var logins = new Accounts().plain("alice", "wonder").logins();
    var listener = new ListenerSecurity(Optional.empty(), Optional.of(logins), true);
    var inbound =
        new InboundConnections(
            BrokerParts.netSettings(),
            MemoryBudgets.ofHeap(1 << 30),
            new TestClock(),
            new BrokerSecurity(listener, Optional.empty()),
            new NoPeers());
    var sockets = new SocketLoop();
    sockets.attach(new QueueingLoop());
    var host = new Host();
    login =
        new ConnectionLogin(
            logins,
            inbound,
            sockets,
            new SendQueue(sockets, host),
            InetAddress.getLoopbackAddress(),
            host);
  }

  private static ByteBuffer rejectedApiVersions() {
    var request = new ApiVersionsRequestData().setClientSoftwareName("not a name");
    return RequestFrame.encode(ApiKeys.API_VERSIONS, (short) 3, 1, "", request);
  }

  @Test
  void unauthenticatedConnectionIsClosedAfterTenIdleSeconds() {
    nowMs = NetSettings.LOGIN_MS;
    login.check();
    assertThat(closed).isEmpty();

    login.tryHandle(rejectedApiVersions());
    nowMs += NetSettings.LOGIN_MS;
    login.check();
    assertThat(closed).isEmpty();

    nowMs++;
    login.check();
    assertThat(closed).hasSize(1);
  }

  /** Otherwise many large tokens could queue up for the threads that verify them. */
  @Test
  void tokenHoldsMemoryUntilVerified() throws Exception {
    ByteBuffer handshake =
        RequestFrame.encode(
            ApiKeys.SASL_HANDSHAKE,
            (short) 0,
            1,
            "",
            new SaslHandshakeRequestData().setMechanism("PLAIN"));
    login.tryHandle(handshake);
    assertThat(freed).hasSize(1);

    login.tryHandle(ByteBuffer.wrap("\0alice\0wrong".getBytes(StandardCharsets.UTF_8)));
    assertThat(login.isBusy()).isTrue();
    Runnable next = tasks.take();
    assertThat(freed).hasSize(1);
    next.run();
    assertThat(freed).hasSize(2);
  }

  @Test
  void connectionThatNeverStartsAuthenticationIsClosed() {
    for (int i = 0; closed.isEmpty(); i++) {
      assertThat(i).isLessThan(100);
      login.tryHandle(rejectedApiVersions());
    }
  }
}
