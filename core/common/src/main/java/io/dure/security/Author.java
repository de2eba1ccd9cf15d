package io.dure.security;

import java.util.Optional;

/**
 * The client on whose behalf the cluster acts after its request has been authorized.
 *
 * @param host the client's IP address as text
 */
public record Author(String principal, String host) {
  private static final String SEPARATOR = " at ";

  /** Parses the result of {@link #toString}. */
  public static Optional<Author> parse(String text) {
    int at = text.lastIndexOf(SEPARATOR);
    return at < 0
        ? Optional.empty()
        : Optional.of(new Author(text.substring(0, at), text.substring(at + SEPARATOR.length())));
  }

  @Override
  public String toString() {
    return principal + SEPARATOR + host;
  }
}
