package io.dure.net.login;

import io.dure.wire.ClientSoftware;
import io.dure.wire.RequestFrame;
import io.dure.wire.ResponseFrame;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * The login of one client: which request may come next, and what is answered, as in Apache Kafka.
 *
 * <pre>
 *   [ApiVersions] ─▶ SaslHandshake ─▶ SaslAuthenticate, once or more ─▶ logged in
 * </pre>
 *
 * After version 0 of SaslHandshake the tokens come without the headers of requests. Confined to the
 * connection's event loop.
 */
public final class IncomingLogin {
  private static final short FIRST_WITH_SOFTWARE = 3;

  private sealed interface State {
    /**
     * Waits for SaslHandshake.
     *
     * @param versionsKnown the client has got the API versions, and may not ask for them again
     */
    record Handshake(boolean versionsKnown) implements State {}

    /** Waits for a token. */
    record Tokens(SaslExchange exchange, boolean bare) implements State {}

    /** A client that logs in again has chosen another mechanism, which its next frame is told. */
    record OtherMechanism(String asked, Mechanism before) implements State {}
  }

  private final Logins logins;
  private final Optional<Session> before;
  private State state;

  /**
   * @param before the session that the client renews; empty for its first login
   */
  IncomingLogin(Logins logins, Optional<Session> before) {
    this.logins = logins;
    this.before = before;
    this.state = new State.Handshake(before.isPresent());
  }

  /** Takes the next frame, without its length. */
  public LoginStep onFrame(ByteBuffer frame) {
    return switch (state) {
      case State.Handshake(boolean versionsKnown) -> onRequest(frame, versionsKnown);
      case State.Tokens(SaslExchange exchange, boolean bare) when bare -> {
        byte[] token = bytes(frame);
        yield new LoginStep.Compute(() -> exchange.onBareToken(token), false);
      }
      case State.Tokens(SaslExchange exchange, boolean _) -> onToken(frame, exchange);
      case State.OtherMechanism(String asked, Mechanism earlier) ->
          new LoginStep.Fail(
              Optional.empty(),
              "it wants to log in again by %s, after %s".formatted(asked, earlier.saslName()));
    };
  }

  // ---- SaslHandshake

  private LoginStep onRequest(ByteBuffer frame, boolean versionsKnown) {
    RequestFrame request =
        RequestFrame.decode(
            frame.duplicate(), Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE));
    return switch (request) {
      case RequestFrame.Decoded decoded
          when decoded.body() instanceof SaslHandshakeRequestData handshake ->
          onHandshake(decoded, handshake.mechanism());
      case RequestFrame.Decoded _, RequestFrame.FutureApiVersions _ when versionsKnown ->
          new LoginStep.HangUp("it asks for the API versions twice instead of logging in");
      case RequestFrame.Decoded decoded -> {
        state = new State.Handshake(isGood(decoded));
        yield new LoginStep.Dispatch();
      }
      case RequestFrame.FutureApiVersions _ -> new LoginStep.Dispatch();
      case RequestFrame.Hello _,
          RequestFrame.HelloOfOther _,
          RequestFrame.Join _,
          RequestFrame.Admin _,
          RequestFrame.TooLarge _,
          RequestFrame.Refused _ ->
          new LoginStep.HangUp(
              "it does not log in, as this listener asks for; set security.protocol=%s and"
                      .formatted(logins.protocol())
                  + " sasl.mechanism in the client");
    };
  }

  /** A client whose ApiVersions request was refused may ask again. */
  private static boolean isGood(RequestFrame.Decoded request) {
    return request.version() < FIRST_WITH_SOFTWARE
        || (request.body() instanceof ApiVersionsRequestData apiVersions
            && ClientSoftware.of(apiVersions).isPresent());
  }

  private LoginStep onHandshake(RequestFrame.Decoded request, String asked) {
    Optional<Mechanism> mechanism =
        Mechanism.find(asked).filter(logins.settings().mechanisms()::contains);
    WireError error = mechanism.isPresent() ? WireError.NONE : WireError.UNSUPPORTED_SASL_MECHANISM;
    List<String> allowed =
        logins.settings().mechanisms().stream().map(Mechanism::saslName).toList();
    ResponseFrame answer =
        ResponseFrame.encode(
            request.api(),
            request.version(),
            request.correlationId(),
            new SaslHandshakeResponseData().setErrorCode(error.code()).setMechanisms(allowed));
    if (mechanism.isEmpty()) {
      return new LoginStep.Fail(
          Optional.of(answer),
          "it wants to log in by %s; allowed are %s (sasl.enabled.mechanisms)"
              .formatted(shown(asked), String.join(", ", allowed)));
    }
    Mechanism chosen = mechanism.get();
    state =
        before.isPresent() && before.get().mechanism() != chosen
            ? new State.OtherMechanism(asked, before.get().mechanism())
            : new State.Tokens(
                logins.exchange(chosen, OutgoingLogin.isBroker(request.clientId()), before),
                request.version() == 0);
    return new LoginStep.Answer(answer);
  }

  /** A client may send any text; it is not copied into the log as it is. */
  private static String shown(String mechanism) {
    return mechanism.matches("[A-Z0-9_-]{1,40}") ? mechanism : "an unknown mechanism";
  }

  // ---- SaslAuthenticate

  private static LoginStep onToken(ByteBuffer frame, SaslExchange exchange) {
    RequestFrame request =
        RequestFrame.decode(frame.duplicate(), Set.of(ApiKeys.SASL_AUTHENTICATE));
    if (request instanceof RequestFrame.Decoded decoded
        && decoded.body() instanceof SaslAuthenticateRequestData token) {
      return new LoginStep.Compute(
          () -> exchange.onToken(token.authBytes(), decoded),
          OutgoingLogin.isBroker(decoded.clientId()));
    }
    return unexpected(frame);
  }

  /** Answers a request that comes in the middle of a login with the error that Kafka gives. */
  private static LoginStep unexpected(ByteBuffer frame) {
    try {
      ByteBuffer rest = frame.duplicate();
      RequestHeader header = RequestHeader.parse(rest);
      var error =
          new IllegalSaslStateException(
              "Unexpected Kafka request of type %s during SASL authentication."
                  .formatted(header.apiKey()));
      var answer =
          AbstractRequest.parseRequest(
                  header.apiKey(), header.apiVersion(), new ByteBufferAccessor(rest))
              .request
              .getErrorResponse(error);
      return new LoginStep.Fail(
          Optional.of(
              ResponseFrame.encode(
                  header.apiKey(), header.apiVersion(), header.correlationId(), answer.data())),
          "it sends " + header.apiKey() + " in the middle of its login");
    } catch (RuntimeException e) {
      return new LoginStep.HangUp("it sends no token in the middle of its login");
    }
  }

  private static byte[] bytes(ByteBuffer frame) {
    var bytes = new byte[frame.remaining()];
    frame.duplicate().get(bytes);
    return bytes;
  }
}
