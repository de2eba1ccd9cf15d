package io.dure.net.login;

import java.util.OptionalLong;

/**
 * An authenticated session.
 *
 * @param user the user name
 * @param expiresMs the monotonic time by which the client must re-authenticate; empty if the
 *     session does not expire
 * @param passwordId the ID of the stored password that the client has proved, or 0
 */
public record Session(Mechanism mechanism, String user, OptionalLong expiresMs, int passwordId) {
  /** Returns the principal in Kafka's notation. */
  public String principal() {
    return "User:" + user;
  }
}
