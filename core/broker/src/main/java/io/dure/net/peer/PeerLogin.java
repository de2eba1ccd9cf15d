package io.dure.net.peer;

import io.dure.net.SocketLoop;
import io.dure.net.login.BrokerAccount;
import io.dure.net.login.OutgoingLogin;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * This broker's SASL authentication on a connection to a peer. Tokens are computed on other
 * threads, because this takes several milliseconds. Confined to the connection's event loop.
 */
final class PeerLogin {
  private final OutgoingLogin login;
  private final SocketLoop sockets;
  private final Consumer<OutgoingLogin.Step> then;
  private boolean responded;
  private boolean cancelled;

  /**
   * @param then receives each step on the event loop
   */
  PeerLogin(BrokerAccount account, SocketLoop sockets, Consumer<OutgoingLogin.Step> then) {
    this.login = new OutgoingLogin(account);
    this.sockets = sockets;
    this.then = then;
  }

  void begin() {
    then.accept(login.begin());
  }

  /** Returns whether the peer has responded to any authentication request. */
  boolean hasResponded() {
    return responded;
  }

  void onResponse(ByteBuffer frame) {
    responded = true;
    Thread.ofVirtual()
        .name("log in at a peer")
        .start(() -> {
          OutgoingLogin.Step next = login.onResponse(frame);
          sockets
              .loop()
              .execute(() -> {
                if (!cancelled) {
                  then.accept(next);
                }
              });
        });
  }

  /** Suppresses further steps after the connection has been closed. */
  void cancel() {
    cancelled = true;
  }
}
