package io.dure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.broker.FakeLoop;
import io.dure.net.SocketLoop;
import java.io.IOException;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how long a stopping broker waits for its clients. */
class FarewellTest {
  private static final long LIMIT_MS = 6_000;

  private final FakeLoop loop = new FakeLoop();
  private final List<SocketLoop> sockets = List.of(new SocketLoop(), new SocketLoop());
  private final Client client = new Client();
  private Pipe pipe;
  private int ends;

  private static final class Client implements SocketLoop.Channel {
    boolean isPending;

    @Override
    public boolean dismiss() {
      return isPending;
    }

    @Override
    public void onReady(SelectionKey key) {}

    @Override
    public void flush() {}

    @Override
    public void check() {}

    @Override
    public void close(String reason) {}
  }

  @BeforeEach
  void connectToFirstLoop() throws IOException {
    sockets.forEach(each -> each.attach(loop));
    pipe = Pipe.open();
    sockets.getFirst().register(pipe.source().configureBlocking(false), 0, client);
  }

  @AfterEach
  void close() throws IOException {
    sockets.forEach(SocketLoop::close);
    pipe.source().close();
    pipe.sink().close();
  }

  private void start() {
    var clock =
        new Clock() {
          @Override
          public long nowMs() {
            return loop.nowMs();
          }

          @Override
          public long wallMs() {
            return 0;
          }
        };
    Farewell.start(sockets, clock, LIMIT_MS, () -> ends++);
  }

  private int endsAfter(boolean isPending, long ms) {
    client.isPending = isPending;
    loop.advance(ms);
    return ends;
  }

  @Test
  void brokerWithoutPendingClientsDoesNotWait() {
    start();

    assertThat(endsAfter(false, 0)).isOne();
  }

  @Test
  void clientThatConnectsAgainIsAwaited() {
    start();

    assertThat(endsAfter(true, 1_000)).isZero();
    assertThat(endsAfter(false, 200)).isZero();
    assertThat(endsAfter(true, 1_000)).isZero();
    assertThat(endsAfter(false, 400)).isOne();
  }

  @Test
  void clientThatNeverLeavesIsAwaitedUntilTheLimit() {
    start();

    assertThat(endsAfter(true, LIMIT_MS - 1)).isZero();
    assertThat(endsAfter(true, 100)).isOne();
    assertThat(endsAfter(true, LIMIT_MS)).isOne();
  }
}
