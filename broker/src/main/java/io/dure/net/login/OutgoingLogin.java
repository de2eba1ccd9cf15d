package io.dure.net.login;

import io.dure.wire.RequestFrame;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/**
 * This broker's SASL authentication with another broker, as a state machine without threads or
 * sockets. The caller sends the frames returned by {@link #begin} and {@link #onResponse} until
 * authentication succeeds or is rejected. Not thread-safe.
 */
public final class OutgoingLogin {
  /**
   * The client ID that identifies an inter-broker authentication; see {@link
   * UserPasswords#credential}.
   */
  private static final String CLIENT_ID = "dure-broker";

  private static final short HANDSHAKE_VERSION = 1;
  private static final short AUTHENTICATE_VERSION = 1;

  /** The caller's next action. */
  public sealed interface Step {
    /** Send this frame, which includes its length prefix, and pass back the response. */
    record Send(ByteBuffer frame) implements Step {}

    record Complete() implements Step {}

    record Rejected(String reason) implements Step {}
  }

  private final BrokerAccount account;

  /** The SCRAM client; empty for PLAIN, which uses a single token. */
  private final Optional<SaslClient> scram;

  private boolean handshaken;

  public OutgoingLogin(BrokerAccount account) {
    this.account = account;
    this.scram = account.mechanism().scram().map(_ -> scramOf(account));
  }

  static boolean isBroker(String clientId) {
    return clientId.equals(CLIENT_ID);
  }

  /**
   * Returns whether a frame, excluding its length prefix, starts an inter-broker authentication.
   */
  public static boolean isFromBroker(ByteBuffer frame) {
    return RequestFrame.decode(frame.duplicate(), Set.of(ApiKeys.SASL_HANDSHAKE))
            instanceof RequestFrame.Decoded request
        && isBroker(request.clientId());
  }

  private static SaslClient scramOf(BrokerAccount account) {
    try {
      return new ScramSaslClient(
          ScramMechanism.forMechanismName(account.mechanism().saslName()),
          callbacks -> {
            for (Callback callback : callbacks) {
              switch (callback) {
                case NameCallback name -> name.setName(account.user());
                case PasswordCallback password ->
                    password.setPassword(account.password().toCharArray());
                default -> {} // no extensions
              }
            }
          });
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the SCRAM hash function is not available", e);
    }
  }

  public Step.Send begin() {
    return send(
        ApiKeys.SASL_HANDSHAKE,
        HANDSHAKE_VERSION,
        new SaslHandshakeRequestData().setMechanism(account.mechanism().saslName()));
  }

  private static Step.Send send(ApiKeys api, short version, ApiMessage body) {
    ByteBuffer request = RequestFrame.encode(api, version, 0, CLIENT_ID, body);
    return new Step.Send(
        ByteBuffer.allocate(Integer.BYTES + request.remaining())
            .putInt(request.remaining())
            .put(request)
            .flip());
  }

  /**
   * Handles the response to the last frame, excluding its length prefix. Takes several
   * milliseconds, so it must not be called on an event loop.
   */
  public Step onResponse(ByteBuffer answer) {
    try {
      var in = new ByteBufferAccessor(answer.duplicate());
      in.readInt(); // correlation ID
      if (!handshaken) {
        handshaken = true;
        var response = new SaslHandshakeResponseData(in, HANDSHAKE_VERSION);
        return response.errorCode() == WireError.NONE.code()
            ? token(firstToken())
            : new Step.Rejected(rejection(response));
      }
      var response = new SaslAuthenticateResponseData(in, AUTHENTICATE_VERSION);
      return response.errorCode() == WireError.NONE.code()
          ? onChallenge(response.authBytes())
          : new Step.Rejected(
              ("the peer rejected the credentials of user %s (%s); every broker needs the same"
                      + " username and password in its sasl.jaas.config")
                  .formatted(account.user(), response.errorMessage()));
    } catch (SaslException | RuntimeException e) {
      return new Step.Rejected("authentication failed: " + e.getMessage());
    }
  }

  private String rejection(SaslHandshakeResponseData response) {
    return response.errorCode() == WireError.UNSUPPORTED_SASL_MECHANISM.code()
        ? ("the peer does not enable SASL mechanism %s (enabled: %s); set"
                + " sasl.enabled.mechanisms on the peer, or sasl.mechanism.inter.broker.protocol on"
                + " this broker")
            .formatted(account.mechanism().saslName(), response.mechanisms())
        : "the peer does not use SASL; set listeners=SASL_SSL://HOST:PORT on the peer as well";
  }

  private byte[] firstToken() throws SaslException {
    return scram.isPresent()
        ? scram.get().evaluateChallenge(new byte[0])
        : ("\0" + account.user() + "\0" + account.password()).getBytes(StandardCharsets.UTF_8);
  }

  private Step onChallenge(byte[] challenge) throws SaslException {
    if (scram.isEmpty() || scram.get().isComplete()) {
      return new Step.Complete();
    }
    byte[] next = scram.get().evaluateChallenge(challenge);
    return scram.get().isComplete() ? new Step.Complete() : token(next);
  }

  private static Step token(byte[] token) {
    return send(
        ApiKeys.SASL_AUTHENTICATE,
        AUTHENTICATE_VERSION,
        new SaslAuthenticateRequestData().setAuthBytes(token));
  }
}
