package io.dure.mirror.link;

import java.util.Map;

/** The SASL credentials for a mirror's source. Their text form omits all values. */
public sealed interface SourceLogin {
  /**
   * The credentials for PLAIN or SCRAM.
   *
   * @param delegationToken whether they are the ID and the HMAC of a delegation token
   */
  record Password(String mechanism, String user, String password, boolean delegationToken)
      implements SourceLogin {
    @Override
    public String toString() {
      return "Password";
    }
  }

  /**
   * The client credentials with which an OAuth token is requested.
   *
   * @param scope empty for the default scope
   * @param urlEncoded whether the ID and the secret are URL-encoded in the Authorization header
   * @param extensions the SASL extensions that are sent with the token
   */
  record OAuth(
      String tokenUrl,
      String clientId,
      String clientSecret,
      String scope,
      boolean urlEncoded,
      Map<String, String> extensions)
      implements SourceLogin {
    @Override
    public String toString() {
      return "OAuth";
    }
  }
}
