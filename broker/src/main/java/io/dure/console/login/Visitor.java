package io.dure.console.login;

/**
 * Who sends a request to the console.
 *
 * @param principal in Kafka's notation; empty where the console asks for no login
 * @param host the IP address that the request comes from
 * @param hasSession whether a browser has logged in, and can log out
 */
public record Visitor(String principal, String host, boolean hasSession) {
  /** Whoever reaches a console that asks for no login. */
  public static final Visitor ANYBODY = new Visitor("", "", false);

  static final String USER_TYPE = "User:";

  /** The name without the type that Kafka puts in front of it. */
  public String name() {
    return principal.startsWith(USER_TYPE) ? principal.substring(USER_TYPE.length()) : principal;
  }
}
