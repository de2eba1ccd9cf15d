package io.dure.security;

import java.text.Normalizer;

/** Checks whether all Kafka clients encode a user name or password identically. */
public final class SaslText {
  private SaslText() {}

  /**
   * Returns whether SASLprep (RFC 4013) leaves the text unchanged. The Java client does not apply
   * SASLprep but other clients do, so any other text would fail to authenticate with some clients.
   */
  public static boolean isPortable(String text) {
    return Normalizer.isNormalized(text, Normalizer.Form.NFKC)
        && text.codePoints().allMatch(SaslText::isPermitted);
  }

  private static boolean isPermitted(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.PRIVATE_USE,
          Character.SURROGATE,
          Character.UNASSIGNED ->
          false;
      case Character.SPACE_SEPARATOR -> codePoint == ' ';
      default -> true;
    };
  }
}
