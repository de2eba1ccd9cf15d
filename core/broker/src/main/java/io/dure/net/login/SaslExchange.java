package io.dure.net.login;

import io.dure.base.Clock;
import io.dure.wire.RequestFrame;
import io.dure.wire.ResponseFrame;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.security.authenticator.SaslInternalConfigs;

/**
 * The token exchange of a single SASL authentication. Tokens are evaluated one at a time, each on
 * any thread.
 */
final class SaslExchange {
  private static final byte[] NOTHING = new byte[0];

  private static final String WRONG_NONCE =
      "the client's final SCRAM message does not repeat the broker's nonce exactly, so the password"
          + " was not checked. librdkafka before 2.6.1 has this bug: upgrade the client, or set"
          + " sasl.mechanism=PLAIN if the listener has TLS and allows it";

  private final Mechanism mechanism;
  private final SaslServer server;
  private final LoginCallbacks callbacks;
  private final Optional<Session> before;
  private final long maxSessionMs;
  private final Clock clock;

  /** The result of evaluating a token. */
  private sealed interface Result {
    /** The server's next token, to which the client must respond. */
    record Challenge(byte[] token) implements Result {}

    record Done(byte[] token, Session session, long lifetimeMs) implements Result {}

    /**
     * @param message the message for the client, which does not reveal whether the user exists
     * @param cause the reason to log
     */
    record Failed(String message, String cause) implements Result {}

    record Undecided() implements Result {}
  }

  /**
   * @param callbacks handles the server's callbacks
   * @param before the session being renewed; empty for the initial authentication
   * @param maxSessionMs the time after which the client must re-authenticate, or 0 for never
   */
  SaslExchange(
      Mechanism mechanism,
      SaslServer server,
      LoginCallbacks callbacks,
      Optional<Session> before,
      long maxSessionMs,
      Clock clock) {
    this.mechanism = mechanism;
    this.server = server;
    this.callbacks = callbacks;
    this.before = before;
    this.maxSessionMs = maxSessionMs;
    this.clock = clock;
  }

  Optional<String> existingUser() {
    return callbacks.existingUser();
  }

  /** Evaluates a token from a SaslAuthenticate request. */
  LoginStep.Outcome onToken(byte[] token, RequestFrame.Decoded request) {
    return switch (evaluate(token)) {
      case Result.Challenge(byte[] next) ->
          new LoginStep.Respond(
              response(request, new SaslAuthenticateResponseData().setAuthBytes(next)));
      case Result.Done(byte[] last, Session session, long lifetimeMs) ->
          new LoginStep.Complete(
              session,
              response(
                  request,
                  new SaslAuthenticateResponseData()
                      .setAuthBytes(last)
                      .setSessionLifetimeMs(request.version() > 0 ? lifetimeMs : 0)));
      case Result.Failed(String message, String cause) ->
          new LoginStep.Fail(
              Optional.of(
                  response(
                      request,
                      new SaslAuthenticateResponseData()
                          .setErrorCode(WireError.SASL_AUTHENTICATION_FAILED.code())
                          .setErrorMessage(message))),
              reason(cause));
      case Result.Undecided _ -> undecided();
    };
  }

  private static ResponseFrame response(
      RequestFrame.Decoded request, SaslAuthenticateResponseData body) {
    return ResponseFrame.encode(request.api(), request.version(), request.correlationId(), body);
  }

  /** Evaluates a token that was sent without a request header. */
  LoginStep.Outcome onBareToken(byte[] token) {
    return switch (evaluate(token)) {
      case Result.Challenge(byte[] next) -> new LoginStep.Respond(bare(next));
      case Result.Done(byte[] last, Session session, long _) ->
          new LoginStep.Complete(session, bare(last));
      case Result.Failed(String _, String cause) ->
          new LoginStep.Fail(Optional.empty(), reason(cause));
      case Result.Undecided _ -> undecided();
    };
  }

  private static ResponseFrame bare(byte[] token) {
    return new ResponseFrame.Bytes(
        ByteBuffer.allocate(Integer.BYTES + token.length).putInt(token.length).put(token).flip());
  }

  private Result evaluate(byte[] token) {
    try {
      byte[] next = Optional.ofNullable(callbacks.evaluate(server, token)).orElse(NOTHING);
      return server.isComplete() ? complete(next) : new Result.Challenge(next);
    } catch (SaslAuthenticationException e) {
      return failed(String.valueOf(e.getMessage()), e);
    } catch (SaslException e) {
      if (String.valueOf(e.getMessage()).startsWith("Invalid client nonce")) {
        return new Result.Failed("Authentication failed: " + WRONG_NONCE, WRONG_NONCE);
      }
      return failed(
          "Authentication failed during %s due to invalid credentials with SASL mechanism %s"
              .formatted(
                  before.isPresent() ? "re-authentication" : "authentication",
                  mechanism.saslName()),
          e);
    }
  }

  private Result failed(String message, Exception failure) {
    return callbacks.isUndecided()
        ? new Result.Undecided()
        : new Result.Failed(message, cause(String.valueOf(failure.getMessage())));
  }

  /** Classifies the library's message, which is not logged because it may quote the client. */
  private String cause(String message) {
    if (message.startsWith("Invalid SCRAM") || message.startsWith("Invalid SASL/PLAIN")) {
      return "the client's message is malformed";
    }
    return message.startsWith("Authentication failed: Client requested an authorization id")
        ? "the client requested an authorization ID that differs from its user name"
        : callbacks.failure();
  }

  private Result complete(byte[] last) {
    String user = server.getAuthorizationID();
    if (before.isPresent() && !before.get().user().equals(user)) {
      return new Result.Failed(
          "Cannot change principals during re-authentication from User.%s: User.%s"
              .formatted(before.get().user(), user),
          "the client tried to re-authenticate as a different user");
    }
    OptionalLong lifetimeMs = lifetimeMs();
    OptionalLong endsMs =
        lifetimeMs.isPresent()
            ? OptionalLong.of(clock.nowMs() + lifetimeMs.getAsLong())
            : OptionalLong.empty();
    return new Result.Done(
        last, new Session(mechanism, user, endsMs, callbacks.passwordId()), lifetimeMs.orElse(0));
  }

  /**
   * Returns the shorter of the lifetimes allowed by the settings and by the client's token, or
   * empty if unlimited.
   */
  private OptionalLong lifetimeMs() {
    Object tokenEnds =
        server.getNegotiatedProperty(
            SaslInternalConfigs.CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY);
    if (tokenEnds instanceof Long endsMs) {
      long leftMs = Math.max(0, endsMs - clock.wallMs());
      return OptionalLong.of(maxSessionMs > 0 ? Math.min(leftMs, maxSessionMs) : leftMs);
    }
    return maxSessionMs > 0 ? OptionalLong.of(maxSessionMs) : OptionalLong.empty();
  }

  private String reason(String cause) {
    return "%s authentication failed: %s".formatted(mechanism.saslName(), cause);
  }

  private static LoginStep.Outcome undecided() {
    return new LoginStep.Disconnect(
        "this broker cannot authenticate clients yet, because it has not reached the other"
            + " brokers or the token issuer since startup");
  }
}
