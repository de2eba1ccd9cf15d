package io.dure.net.login;

import java.util.Optional;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.jspecify.annotations.Nullable;

/**
 * Handles the callbacks of a {@code kafka-clients} {@code SaslServer} during one authentication.
 * Confined to the thread that evaluates the tokens.
 */
interface LoginCallbacks extends AuthenticateCallbackHandler {
  /**
   * Returns whether authentication failed only because this broker has not loaded the required data
   * yet.
   */
  boolean isUndecided();

  /** Returns the reason for the failure, for logging. It contains no potentially secret data. */
  String failure();

  /** Returns the user that the client has named, if it exists. Another name may be a password. */
  default Optional<String> existingUser() {
    return Optional.empty();
  }

  /** Passes a token of the client to the server, and returns the server's next token. */
  default byte @Nullable [] evaluate(SaslServer server, byte[] token) throws SaslException {
    return server.evaluateResponse(token);
  }

  /** Returns the ID of the stored password that the client has proved, or 0. */
  default int passwordId() {
    return 0;
  }
}
