package io.dure.net.login;

import java.util.OptionalLong;

/**
 * A successful login.
 *
 * @param user the name of the user
 * @param endsMs monotonic time at which the client has to have logged in again; empty: never
 */
public record Session(Mechanism mechanism, String user, OptionalLong endsMs) {
  /** The user in Kafka's notation. */
  public String principal() {
    return "User:" + user;
  }
}
