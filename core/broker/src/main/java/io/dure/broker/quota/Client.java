package io.dure.broker.quota;

/**
 * The clients that share a quota, identified by a user and a client ID, a user alone, a client ID
 * alone, or a team.
 *
 * @param user the principal name without its type; empty for all users
 * @param id the client ID; empty for all client IDs, and for clients that did not send one
 * @param team empty unless these are the members of a team
 */
record Client(String user, String id, String team) {
  Client(String user, String id) {
    this(user, id, "");
  }

  /**
   * @param principal in Kafka's notation, {@code User:NAME}
   */
  static Client of(String principal, String clientId) {
    return new Client(principal.substring(principal.indexOf(':') + 1), clientId);
  }

  @Override
  public String toString() {
    if (!team.isEmpty()) {
      return "team " + team;
    }
    String both = user.isEmpty() || id.isEmpty() ? "" : ", ";
    return (user.isEmpty() ? "" : "user " + user) + both + (id.isEmpty() ? "" : "client-id " + id);
  }
}
