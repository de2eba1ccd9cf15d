package io.dure.http.login;

/**
 * The user who sent a request to the console.
 *
 * @param principal the principal in Kafka's notation; empty if the console requires no login
 * @param host the client's IP address
 * @param hasSession whether the user has a browser session and can log out
 */
public record ConsoleUser(String principal, String host, boolean hasSession) {
  /** The user of a console that requires no login. */
  public static final ConsoleUser ANONYMOUS = new ConsoleUser("", "", false);

  public static final String USER_TYPE = "User:";

  /** Kafka's principal for clients that have not authenticated. */
  public static final String ANONYMOUS_PRINCIPAL = "User:ANONYMOUS";

  public boolean isAnonymous() {
    return principal.isEmpty() || principal.equals(ANONYMOUS_PRINCIPAL);
  }

  /** Returns the principal that the brokers authorize, also if the console requires no login. */
  public String kafkaPrincipal() {
    return principal.isEmpty() ? ANONYMOUS_PRINCIPAL : principal;
  }

  /** Returns the principal's name without Kafka's type prefix. */
  public String name() {
    return principal.startsWith(USER_TYPE) ? principal.substring(USER_TYPE.length()) : principal;
  }
}
