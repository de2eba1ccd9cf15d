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
 * The SASL state machine for a client. It accepts the same requests and returns the same responses
 * as Apache Kafka.
 *
 * <pre>
 *   [ApiVersions] ─▶ SaslHandshake ─▶ SaslAuthenticate, once or more ─▶ authenticated
 * </pre>
 *
 * After SaslHandshake version 0, tokens are sent without request headers. Confined to the
 * connection's event loop.
 */
public final class IncomingLogin {
  private static final short FIRST_WITH_SOFTWARE = 3;

  private sealed interface State {
    /**
     * Waiting for SaslHandshake.
     *
     * @param versionsKnown whether the client has received the API versions and may not request
     *     them again
     */
    record Handshake(boolean versionsKnown) implements State {}

    /** Waiting for a token. */
    record Tokens(SaslExchange exchange, boolean bare) implements State {}

    /** A re-authenticating client has chosen a different mechanism, so its next frame fails. */
    record OtherMechanism(String requested, Mechanism before) implements State {}
  }

  private final Logins logins;
  private final Optional<Session> before;
  private State state;
  private String clientId = "";

  /**
   * @param before the session being renewed; empty for the initial authentication
   */
  IncomingLogin(Logins logins, Optional<Session> before) {
    this.logins = logins;
    this.before = before;
    this.state = new State.Handshake(before.isPresent());
  }

  /** Returns the client ID of the SaslHandshake request. */
  public String clientId() {
    return clientId;
  }

  /** Returns the user that the client has named, if it exists. */
  public Optional<String> existingUser() {
    return state instanceof State.Tokens tokens
        ? tokens.exchange().existingUser()
        : Optional.empty();
  }

  /** Handles the next frame, excluding its length prefix. */
  public LoginStep onFrame(ByteBuffer frame) {
    return switch (state) {
      case State.Handshake(boolean versionsKnown) -> onRequest(frame, versionsKnown);
      case State.Tokens(SaslExchange exchange, boolean bare) when bare -> {
        byte[] token = bytes(frame);
        yield new LoginStep.Compute(() -> exchange.onBareToken(token), false);
      }
      case State.Tokens(SaslExchange exchange, boolean _) -> onToken(frame, exchange);
      case State.OtherMechanism(String requested, Mechanism earlier) ->
          new LoginStep.Fail(
              Optional.empty(),
              "the client tried to re-authenticate with %s after authenticating with %s"
                  .formatted(requested, earlier.saslName()));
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
          new LoginStep.Disconnect(
              "the client sent a second ApiVersions request instead of authenticating");
      case RequestFrame.Decoded decoded -> {
        state = new State.Handshake(isValid(decoded));
        yield new LoginStep.Dispatch();
      }
      case RequestFrame.FutureApiVersions _ -> new LoginStep.Dispatch();
      case RequestFrame.Hello _,
          RequestFrame.IncompatibleHello _,
          RequestFrame.Join _,
          RequestFrame.Admin _,
          RequestFrame.TooLarge _,
          RequestFrame.Rejected _ ->
          new LoginStep.Disconnect(
              ("the client did not authenticate, but this listener requires it; set"
                          + " security.protocol=%s and")
                      .formatted(logins.protocol())
                  + " sasl.mechanism on the client");
    };
  }

  /**
   * Returns whether the ApiVersions request is valid. A client whose request was rejected may
   * retry.
   */
  private static boolean isValid(RequestFrame.Decoded request) {
    return request.version() < FIRST_WITH_SOFTWARE
        || (request.body() instanceof ApiVersionsRequestData apiVersions
            && ClientSoftware.of(apiVersions).isPresent());
  }

  private LoginStep onHandshake(RequestFrame.Decoded request, String requested) {
    clientId = request.clientId();
    Optional<Mechanism> mechanism =
        Mechanism.find(requested).filter(logins.settings().mechanisms()::contains);
    WireError error = mechanism.isPresent() ? WireError.NONE : WireError.UNSUPPORTED_SASL_MECHANISM;
    List<String> allowed =
        logins.settings().mechanisms().stream().map(Mechanism::saslName).toList();
    ResponseFrame response =
        ResponseFrame.encode(
            request.api(),
            request.version(),
            request.correlationId(),
            new SaslHandshakeResponseData().setErrorCode(error.code()).setMechanisms(allowed));
    if (mechanism.isEmpty()) {
      return new LoginStep.Fail(
          Optional.of(response),
          "the client requested %s, but the enabled mechanisms are %s (sasl.enabled.mechanisms)"
              .formatted(sanitize(requested), String.join(", ", allowed)));
    }
    Mechanism chosen = mechanism.get();
    state =
        before.isPresent() && before.get().mechanism() != chosen
            ? new State.OtherMechanism(requested, before.get().mechanism())
            : new State.Tokens(
                logins.exchange(chosen, OutgoingLogin.isBroker(request.clientId()), before),
                request.version() == 0);
    return new LoginStep.Respond(response);
  }

  /** Sanitizes the mechanism name for logging, because a client may send arbitrary text. */
  private static String sanitize(String mechanism) {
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

  /** Responds to an unexpected request during authentication with the same error as Kafka. */
  private static LoginStep unexpected(ByteBuffer frame) {
    try {
      ByteBuffer rest = frame.duplicate();
      RequestHeader header = RequestHeader.parse(rest);
      var error =
          new IllegalSaslStateException(
              "Unexpected Kafka request of type %s during SASL authentication."
                  .formatted(header.apiKey()));
      var response =
          AbstractRequest.parseRequest(
                  header.apiKey(), header.apiVersion(), new ByteBufferAccessor(rest))
              .request
              .getErrorResponse(error);
      return new LoginStep.Fail(
          Optional.of(
              ResponseFrame.encode(
                  header.apiKey(), header.apiVersion(), header.correlationId(), response.data())),
          "unexpected " + header.apiKey() + " request during authentication");
    } catch (RuntimeException e) {
      return new LoginStep.Disconnect(
          "the client sent a malformed request instead of a SASL token");
    }
  }

  private static byte[] bytes(ByteBuffer frame) {
    var bytes = new byte[frame.remaining()];
    frame.duplicate().get(bytes);
    return bytes;
  }
}
