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
 * The tokens of one login by one mechanism. They are evaluated one at a time, each on any thread.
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

  /** What evaluating a token has led to. */
  private sealed interface Result {
    /** The server's next token; the client has to send another one. */
    record Challenge(byte[] token) implements Result {}

    record Done(byte[] token, Session session, long lifetimeMs) implements Result {}

    /**
     * @param message for the client; says nothing about who exists
     * @param cause for the log
     */
    record Wrong(String message, String cause) implements Result {}

    record Undecided() implements Result {}
  }

  /**
   * @param callbacks answer what the server asks
   * @param before the session that the client renews; empty for its first login
   * @param maxSessionMs after this time the client has to log in again; 0: never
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

  /** Evaluates a token that came in a SaslAuthenticate request. */
  LoginStep.Outcome onToken(byte[] token, RequestFrame.Decoded request) {
    return switch (evaluate(token)) {
      case Result.Challenge(byte[] next) ->
          new LoginStep.Answer(
              answer(request, new SaslAuthenticateResponseData().setAuthBytes(next)));
      case Result.Done(byte[] last, Session session, long lifetimeMs) ->
          new LoginStep.Complete(
              session,
              answer(
                  request,
                  new SaslAuthenticateResponseData()
                      .setAuthBytes(last)
                      .setSessionLifetimeMs(request.version() > 0 ? lifetimeMs : 0)));
      case Result.Wrong(String message, String cause) ->
          new LoginStep.Fail(
              Optional.of(
                  answer(
                      request,
                      new SaslAuthenticateResponseData()
                          .setErrorCode(WireError.SASL_AUTHENTICATION_FAILED.code())
                          .setErrorMessage(message))),
              reason(cause));
      case Result.Undecided _ -> undecided();
    };
  }

  private static ResponseFrame answer(
      RequestFrame.Decoded request, SaslAuthenticateResponseData body) {
    return ResponseFrame.encode(request.api(), request.version(), request.correlationId(), body);
  }

  /** Evaluates a token that came without the headers of a request. */
  LoginStep.Outcome onBareToken(byte[] token) {
    return switch (evaluate(token)) {
      case Result.Challenge(byte[] next) -> new LoginStep.Answer(bare(next));
      case Result.Done(byte[] last, Session session, long _) ->
          new LoginStep.Complete(session, bare(last));
      case Result.Wrong(String _, String cause) ->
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
      byte[] next = Optional.ofNullable(server.evaluateResponse(token)).orElse(NOTHING);
      return server.isComplete() ? complete(next) : new Result.Challenge(next);
    } catch (SaslAuthenticationException e) {
      return wrong(String.valueOf(e.getMessage()), e);
    } catch (SaslException e) {
      if (String.valueOf(e.getMessage()).startsWith("Invalid client nonce")) {
        return new Result.Wrong("Authentication failed: " + WRONG_NONCE, WRONG_NONCE);
      }
      return wrong(
          "Authentication failed during %s due to invalid credentials with SASL mechanism %s"
              .formatted(
                  before.isPresent() ? "re-authentication" : "authentication",
                  mechanism.saslName()),
          e);
    }
  }

  private Result wrong(String message, Exception failure) {
    return callbacks.isUndecided()
        ? new Result.Undecided()
        : new Result.Wrong(message, cause(String.valueOf(failure.getMessage())));
  }

  /** Classifies the library's message, which is not logged because it may quote the client. */
  private String cause(String message) {
    if (message.startsWith("Invalid SCRAM") || message.startsWith("Invalid SASL/PLAIN")) {
      return "the client's message is malformed";
    }
    return message.startsWith("Authentication failed: Client requested an authorization id")
        ? "the client requests an authorization id that differs from its user name"
        : callbacks.failure();
  }

  private Result complete(byte[] last) {
    String user = server.getAuthorizationID();
    if (before.isPresent() && !before.get().user().equals(user)) {
      return new Result.Wrong(
          "Cannot change principals during re-authentication from User.%s: User.%s"
              .formatted(before.get().user(), user),
          "the client re-authenticates as another user");
    }
    OptionalLong lifetimeMs = lifetimeMs();
    OptionalLong endsMs =
        lifetimeMs.isPresent()
            ? OptionalLong.of(clock.nowMs() + lifetimeMs.getAsLong())
            : OptionalLong.empty();
    return new Result.Done(last, new Session(mechanism, user, endsMs), lifetimeMs.orElse(0));
  }

  /** The shorter one of what the settings and the client's token allow; empty: without end. */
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
    return "the login by %s failed: %s".formatted(mechanism.saslName(), cause);
  }

  private static LoginStep.Outcome undecided() {
    return new LoginStep.HangUp(
        "this broker cannot check logins yet, as it has not reached the others or the issuer of"
            + " tokens since its start");
  }
}
