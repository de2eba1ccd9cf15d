package io.dure.net.login;

import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;

/**
 * Answers what a {@code SaslServer} of {@code kafka-clients} asks during one login. Confined to the
 * thread that evaluates the tokens.
 */
interface LoginCallbacks extends AuthenticateCallbackHandler {
  /** Whether the login failed only because this broker lacks something that it will have later. */
  boolean isUndecided();

  /** Why the login has failed, for the log. Names nothing that may be secret. */
  String failure();
}
