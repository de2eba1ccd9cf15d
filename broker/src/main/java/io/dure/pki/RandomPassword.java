package io.dure.pki;

import java.security.SecureRandom;

/** Makes passwords that cannot be guessed: 120 random bits, in characters that need no quotes. */
public final class RandomPassword {
  /** 32 digits and letters, without those that look like another one. */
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
