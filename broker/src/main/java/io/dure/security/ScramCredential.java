package io.dure.security;

/**
 * What a broker needs to check a user's password by SCRAM (RFC 5802). The password cannot be
 * computed from it.
 *
 * @param salt in Base64, like the keys
 */
public record ScramCredential(String salt, String storedKey, String serverKey, int iterations) {
  /** Does not show the keys: who has them can try passwords, or pretend to be the broker. */
  @Override
  public String toString() {
    return "ScramCredential(iterations=" + iterations + ")";
  }
}
