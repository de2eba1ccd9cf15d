package io.dure.broker.security;

import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.wire.WireError;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;

/**
 * SaslHandshake and SaslAuthenticate (API keys 17 and 36) on a connection that needs no login or
 * has one already.
 */
public final class SaslApis {
  private static final short ILLEGAL_SASL_STATE = WireError.ILLEGAL_SASL_STATE.code();

  private SaslApis() {}

  /**
   * Refuses the handshake. The error tells a client that is configured for SASL what is wrong; if
   * the connection were closed instead, the client would suspect the network and retry for ever.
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
