package io.dure.net.login;

/**
 * The account that brokers use to authenticate with each other, as configured on each broker.
 *
 * @param mechanism SCRAM or PLAIN
 */
public record BrokerAccount(Mechanism mechanism, String user, String password) {
  /** Omits the password. */
  @Override
  public String toString() {
    return "BrokerAccount(" + mechanism.saslName() + ", " + user + ")";
  }
}
