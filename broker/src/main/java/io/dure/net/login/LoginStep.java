package io.dure.net.login;

import io.dure.wire.ResponseFrame;
import java.util.Optional;
import java.util.function.Supplier;

/** What a connection has to do after a frame of its {@link IncomingLogin}. */
public sealed interface LoginStep {
  /** The frame is an ApiVersions request: it goes to its handler, like after the login. */
  record Dispatch() implements LoginStep {}

  /**
   * A token has to be checked, which may take some milliseconds: {@link Logins#compute} does it on
   * another thread. The next frame may be passed on when its result was carried out.
   *
   * @param ofBroker another broker logs in, which waits for no client
   */
  record Compute(Supplier<Outcome> work, boolean ofBroker) implements LoginStep {}

  /** What the frame has led to. */
  sealed interface Outcome extends LoginStep {}

  /** The login goes on after this answer. */
  record Answer(ResponseFrame frame) implements Outcome {}

  /** The login is complete. */
  record Complete(Session session, ResponseFrame answer) implements Outcome {}

  /**
   * The login has failed. The answer is sent after a delay, and then the connection is closed.
   *
   * @param answer empty if the client cannot read one
   * @param reason for the log
   */
  record Fail(Optional<ResponseFrame> answer, String reason) implements Outcome {}

  /** The connection is closed at once, without an answer. */
  record HangUp(String reason) implements Outcome {}
}
