package io.dure.broker.security;

import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.wire.WireError;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;

/**
 * Handles SaslHandshake and SaslAuthenticate (API keys 17 and 36) on a connection that requires no
 * authentication or is already authenticated.
 */
public final class SaslApis {
  private static final short ILLEGAL_SASL_STATE = WireError.ILLEGAL_SASL_STATE.code();

  private SaslApis() {}

  /**
   * Rejects the handshake. The error lets a client configured for SASL report the actual problem.
   * If the connection were closed instead, the client would assume a network failure and retry
   * indefinitely.
   */
  public static void handshake(
      SaslHandshakeRequestData request,
      RequestContext context,
      Reply<SaslHandshakeResponseData> reply) {
    reply.send(new SaslHandshakeResponseData().setErrorCode(ILLEGAL_SASL_STATE));
  }

  public static void authenticate(
      SaslAuthenticateRequestData request,
      RequestContext context,
      Reply<SaslAuthenticateResponseData> reply) {
    reply.send(
        new SaslAuthenticateResponseData()
            .setErrorCode(ILLEGAL_SASL_STATE)
            .setErrorMessage("SaslAuthenticate request received after successful authentication"));
  }
}
