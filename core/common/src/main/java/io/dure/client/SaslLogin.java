package io.dure.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.wire.WireError;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/**
 * The client's side of one SASL authentication, without threads or sockets. The caller sends the
 * requests of {@link #begin} and {@link #onResponse} until there is none. Not thread-safe.
 */
public final class SaslLogin {
  /** Kafka allows 16,384 iterations. A far larger number would occupy the caller's thread. */
  private static final Pattern EXCESSIVE_ITERATIONS = Pattern.compile(",i=\\d{6}");

  private static final int MAX_SCRAM_CHALLENGE_BYTES = 4_096;

  /** The reason for a failure, and the meaning of its detail. */
  public enum Reason {
    NO_SASL,
    /** The detail lists the mechanisms that the server enables. */
    MECHANISM,
    /** The detail is the server's message, which could quote the credentials. */
    CREDENTIALS,
    /** The detail describes the server's fault, without quoting the exchange. */
    CHALLENGE
  }

  /** A failed authentication. The message is the detail of the reason. */
  public static final class Failure extends SaslException {
    private static final long serialVersionUID = 1L;
    private final Reason reason;

    private Failure(Reason reason, String detail) {
      super(detail);
      this.reason = reason;
    }

    public Reason reason() {
      return reason;
    }
  }

  private final String mechanism;
  private final byte[] firstToken;

  /** Empty for a mechanism in which the server sends a challenge only to report an error. */
  private final Optional<SaslClient> client;

  private SaslLogin(String mechanism, byte[] firstToken, Optional<SaslClient> client) {
    this.mechanism = mechanism;
    this.firstToken = firstToken;
    this.client = client;
  }

  /** Authenticates with a client that a login module provides. */
  public static SaslLogin of(SaslClient client) throws SaslException {
    byte[] first =
        client.hasInitialResponse() ? client.evaluateChallenge(new byte[0]) : new byte[0];
    return new SaslLogin(client.getMechanismName(), first, Optional.of(client));
  }

  /**
   * Authenticates with PLAIN or SCRAM.
   *
   * @param delegationToken whether the credentials are the ID and the HMAC of a delegation token
   */
  public static SaslLogin password(
      String mechanism, String user, String password, boolean delegationToken) {
    if (mechanism.equals("PLAIN")) {
      byte[] token = ("\0" + user + "\0" + password).getBytes(UTF_8);
      return new SaslLogin(mechanism, token, Optional.empty());
    }
    CallbackHandler credentials =
        callbacks -> {
          for (Callback callback : callbacks) {
            switch (callback) {
              case NameCallback name -> name.setName(user);
              case PasswordCallback secret -> secret.setPassword(password.toCharArray());
              case ScramExtensionsCallback extensions when delegationToken ->
                  extensions.extensions(Map.of("tokenauth", "true"));
              default -> {}
            }
          }
        };
    try {
      return of(new ScramSaslClient(ScramMechanism.forMechanismName(mechanism), credentials));
    } catch (NoSuchAlgorithmException | SaslException e) {
      throw new IllegalStateException(mechanism + " is not available", e);
    }
  }

  /** Authenticates with an OAuth token (RFC 7628). */
  public static SaslLogin bearer(String token, Map<String, String> extensions) {
    var message = new StringBuilder("n,,\001auth=Bearer ").append(token).append('\001');
    extensions.forEach(
        (name, value) -> message.append(name).append('=').append(value).append('\001'));
    return new SaslLogin("OAUTHBEARER", (message + "\001").getBytes(UTF_8), Optional.empty());
  }

  public String mechanism() {
    return mechanism;
  }

  public ApiMessage begin() {
    return new SaslHandshakeRequestData().setMechanism(mechanism);
  }

  /** Returns the next request, or empty if the client is authenticated. May take milliseconds. */
  public Optional<ApiMessage> onResponse(ApiMessage response) throws Failure {
    Optional<byte[]> token =
        response instanceof SaslHandshakeResponseData handshake
            ? onHandshake(handshake)
            : onChallenge((SaslAuthenticateResponseData) response);
    return token.map(bytes -> new SaslAuthenticateRequestData().setAuthBytes(bytes));
  }

  private Optional<byte[]> onHandshake(SaslHandshakeResponseData response) throws Failure {
    if (response.errorCode() == WireError.UNSUPPORTED_SASL_MECHANISM.code()) {
      throw new Failure(Reason.MECHANISM, "%.200s".formatted(response.mechanisms()));
    }
    if (response.errorCode() != WireError.NONE.code()) {
      throw new Failure(Reason.NO_SASL, "SASL is not enabled on this port");
    }
    return Optional.of(firstToken);
  }

  @SuppressWarnings("UnusedException") // it may quote the exchange
  private Optional<byte[]> onChallenge(SaslAuthenticateResponseData response) throws Failure {
    byte[] challenge = response.authBytes();
    if (response.errorCode() != WireError.NONE.code()
        || (client.isEmpty() && challenge.length > 0)) {
      throw new Failure(Reason.CREDENTIALS, Objects.toString(response.errorMessage(), ""));
    }
    if (client.isEmpty() || client.get().isComplete()) {
      return Optional.empty();
    }
    String family = mechanism.startsWith("SCRAM") ? "SCRAM" : mechanism;
    if (family.equals("SCRAM")
        && (challenge.length > MAX_SCRAM_CHALLENGE_BYTES
            || EXCESSIVE_ITERATIONS.matcher(new String(challenge, UTF_8)).find())) {
      throw new Failure(Reason.CHALLENGE, "the server's SCRAM challenge exceeds the limits");
    }
    try {
      return Optional.ofNullable(client.get().evaluateChallenge(challenge));
    } catch (SaslException | RuntimeException e) {
      throw new Failure(Reason.CHALLENGE, "the server's " + family + " response is invalid");
    }
  }
}
