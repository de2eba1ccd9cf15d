package io.dure.net.login;

import io.dure.wire.ResponseFrame;
import java.util.Optional;
import java.util.function.Supplier;

/** The action that a connection must take after its {@link IncomingLogin} has processed a frame. */
public sealed interface LoginStep {
  /** The frame is an ApiVersions request, which is dispatched to its handler as usual. */
  record Dispatch() implements LoginStep {}

  /**
   * A token must be verified. This may take several milliseconds, so {@link Logins#compute} does it
   * on another thread. The next frame may be passed in once the result has been applied.
   *
   * @param fromBroker whether the peer is a broker, whose authentication does not wait for clients
   */
  record Compute(Supplier<Outcome> work, boolean fromBroker) implements LoginStep {}

  /** The result of processing a frame. */
  sealed interface Outcome extends LoginStep {}

  /** Authentication continues after this response. */
  record Respond(ResponseFrame frame) implements Outcome {}

  /** Authentication has succeeded. */
  record Complete(Session session, ResponseFrame response) implements Outcome {}

  /**
   * Authentication has failed. The response is sent after a delay, and then the connection is
   * closed.
   *
   * @param response empty if the client cannot read a response
   * @param reason the reason to log
   */
  record Fail(Optional<ResponseFrame> response, String reason) implements Outcome {}

  /** The connection is closed immediately, without a response. */
  record Disconnect(String reason) implements Outcome {}
}
