package io.dure.net.login;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerExtensionsValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;

/** The callback handler for an OAUTHBEARER authentication. */
final class BearerCallbacks implements LoginCallbacks {
  /** The error status returned to the client, as specified by RFC 7628. */
  private static final String INVALID = "invalid_token";

  private final BearerTokens tokens;
  private boolean undecided;
  private String failure = "the token is malformed";

  BearerCallbacks(BearerTokens tokens) {
    this.tokens = tokens;
  }

  @Override
  public void configure(
      Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaas) {}

  @Override
  public void close() {}

  @Override
  public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
    for (Callback callback : callbacks) {
      switch (callback) {
        case OAuthBearerValidatorCallback token -> validate(token);
        case OAuthBearerExtensionsValidatorCallback extensions ->
            extensions.inputExtensions().map().keySet().forEach(extensions::valid);
        default -> throw new UnsupportedCallbackException(callback);
      }
    }
  }

  private void validate(OAuthBearerValidatorCallback token) throws IOException {
    Optional<JwtVerifier> validator = tokens.validator();
    if (validator.isEmpty()) {
      undecided = true;
      throw new IOException("the issuer's keys have not been loaded yet");
    }
    switch (validator.get().verify(token.tokenValue())) {
      case JwtVerifier.Result.Valid(var valid) -> token.token(valid);
      case JwtVerifier.Result.Invalid(String reason) -> {
        failure = reason;
        token.error(INVALID, null, null);
      }
    }
  }

  @Override
  public boolean isUndecided() {
    return undecided;
  }

  @Override
  public String failure() {
    return "invalid token: " + failure;
  }
}
