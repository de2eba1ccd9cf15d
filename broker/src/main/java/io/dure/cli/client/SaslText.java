package io.dure.cli.client;

import java.text.Normalizer;

/** Which names and passwords all Kafka clients send as the same bytes. */
public final class SaslText {
  private SaslText() {}

  /**
   * Returns whether SASLprep (RFC 4013) leaves the text as it is. Kafka's own client sends text
   * unprepared and others prepare it, so with other text some of them could not log in.
   */
  public static boolean isPortable(String text) {
    return Normalizer.isNormalized(text, Normalizer.Form.NFKC)
        && text.codePoints().allMatch(SaslText::isPermitted);
  }

  private static boolean isPermitted(int letter) {
    return switch (Character.getType(letter)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.PRIVATE_USE,
          Character.SURROGATE,
          Character.UNASSIGNED ->
          false;
      case Character.SPACE_SEPARATOR -> letter == ' ';
      default -> true;
    };
  }
}
