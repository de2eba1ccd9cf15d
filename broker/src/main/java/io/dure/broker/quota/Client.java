package io.dure.broker.quota;

/**
 * Those whose use is counted together: a user with one client id, a user, or a client id.
 *
 * @param user without its type; empty for all users
 * @param id the client id; empty for all, and for clients that have sent none
 */
record Client(String user, String id) {
  /**
   * @param principal in Kafka's notation, {@code User:NAME}
   */
  static Client of(String principal, String clientId) {
    return new Client(principal.substring(principal.indexOf(':') + 1), clientId);
  }

  @Override
  public String toString() {
    String both = user.isEmpty() || id.isEmpty() ? "" : ", ";
    return (user.isEmpty() ? "" : "user " + user) + both + (id.isEmpty() ? "" : "client-id " + id);
  }
}
