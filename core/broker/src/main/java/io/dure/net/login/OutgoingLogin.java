package io.dure.net.login;

import io.dure.client.KafkaExchange;
import io.dure.client.SaslLogin;
import io.dure.wire.RequestFrame;
import java.nio.ByteBuffer;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * This broker's {@link SaslLogin} with another broker, in frames and with advice for operators. The
 * caller sends the frames returned by {@link #begin} and {@link #onResponse} until authentication
 * succeeds or is rejected. Not thread-safe.
 */
public final class OutgoingLogin {
  /**
   * The client ID that identifies an inter-broker authentication; see {@link
   * UserPasswords#credential}.
   */
  private static final String CLIENT_ID = "dure-broker";

  /** The version of both SaslHandshake and SaslAuthenticate. */
  private static final int VERSION = 1;

  /** The caller's next action. */
  public sealed interface Step {
    /** Send this frame, which includes its length prefix, and pass back the response. */
    record Send(ByteBuffer frame) implements Step {}

    record Complete() implements Step {}

    record Rejected(String reason) implements Step {}
  }

  private final BrokerAccount account;
  private final SaslLogin login;
  private ApiMessage request;

  public OutgoingLogin(BrokerAccount account) {
    this.account = account;
    this.login =
        SaslLogin.password(
            account.mechanism().saslName(), account.user(), account.password(), false);
    this.request = login.begin();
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

  public Step.Send begin() {
    return send(request);
  }

  private Step.Send send(ApiMessage next) {
    request = next;
    return new Step.Send(KafkaExchange.frame(next, VERSION, CLIENT_ID));
  }

  /**
   * Handles the response to the last frame, excluding its length prefix. Takes several
   * milliseconds, so it must not be called on an event loop.
   */
  public Step onResponse(ByteBuffer frame) {
    try {
      return login
          .onResponse(KafkaExchange.decode(frame, request, VERSION))
          .<Step>map(this::send)
          .orElseGet(Step.Complete::new);
    } catch (KafkaExchange.NotKafkaException e) {
      return new Step.Rejected("authentication failed: " + e.getMessage());
    } catch (SaslLogin.Failure e) {
      return new Step.Rejected(
          switch (e.reason()) {
            case NO_SASL ->
                "the peer does not use SASL; set listeners=SASL_SSL://HOST:PORT on the peer as well";
            case MECHANISM ->
                ("the peer does not enable SASL mechanism %s (enabled: %s); set"
                        + " sasl.enabled.mechanisms on the peer, or"
                        + " sasl.mechanism.inter.broker.protocol on this broker")
                    .formatted(login.mechanism(), e.getMessage());
            case CREDENTIALS ->
                ("the peer rejected the credentials of user %s (%s); every broker needs the same"
                        + " username and password in its sasl.jaas.config")
                    .formatted(account.user(), e.getMessage());
            case CHALLENGE -> "authentication failed: " + e.getMessage();
          });
    }
  }
}
