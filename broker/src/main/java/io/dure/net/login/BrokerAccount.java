package io.dure.net.login;

/**
 * The user as which the brokers log in at each other, as each of them is configured.
 *
 * @param mechanism SCRAM or PLAIN
 */
public record BrokerAccount(Mechanism mechanism, String user, String password) {
  /** Does not show the password. */
  @Override
  public String toString() {
    return "BrokerAccount(" + mechanism.saslName() + ", " + user + ")";
  }
}
