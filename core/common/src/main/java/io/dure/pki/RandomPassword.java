package io.dure.pki;

import java.security.SecureRandom;

/** Generates passwords with 120 random bits, using characters that need no quoting. */
public final class RandomPassword {
  /** 32 digits and letters, excluding those that are easily confused. */
  private static final String CHARACTERS = "0123456789abcdefghjkmnpqrstvwxyz";

  private static final int LENGTH = 24;

  private RandomPassword() {}

  public static String create() {
    var text = new StringBuilder(LENGTH);
    new SecureRandom()
        .ints(LENGTH, 0, CHARACTERS.length())
        .forEach(each -> text.append(CHARACTERS.charAt(each)));
    return text.toString();
  }
}
