package io.dure.security;

/** The result of verifying a bearer token with the keys of one issuer. */
public sealed interface TokenCheck {
  record Valid(String user) implements TokenCheck {}

  /** The reason contains no part of the token. */
  record Invalid(String reason) implements TokenCheck {}

  /** The issuer's keys have not been loaded yet. */
  record Undecided() implements TokenCheck {}
}
