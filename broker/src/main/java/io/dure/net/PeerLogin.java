package io.dure.net;

import io.dure.net.login.BrokerAccount;
import io.dure.net.login.OutgoingLogin;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * The login of this broker on one connection to a peer. Tokens are computed by other threads, as
 * they take some milliseconds. Confined to the connection's event loop.
 */
final class PeerLogin {
  private final OutgoingLogin login;
  private final SocketLoop sockets;
  private final Consumer<OutgoingLogin.Step> then;
  private boolean answered;
  private boolean cancelled;

  /**
   * @param then gets each step, on the event loop
   */
  PeerLogin(BrokerAccount account, SocketLoop sockets, Consumer<OutgoingLogin.Step> then) {
    this.login = new OutgoingLogin(account);
    this.sockets = sockets;
    this.then = then;
  }

  void begin() {
    then.accept(login.begin());
  }

  /** Whether the peer has responded to a request of this login. */
  boolean isAnswered() {
    return answered;
  }

  void onAnswer(ByteBuffer frame) {
    answered = true;
    Thread.ofVirtual()
        .name("log in at a peer")
        .start(() -> {
          OutgoingLogin.Step next = login.onAnswer(frame);
          sockets
              .loop()
              .execute(() -> {
                if (!cancelled) {
                  then.accept(next);
                }
              });
        });
  }

  /** The connection is closed: there are no further steps. */
  void cancel() {
    cancelled = true;
  }
}
