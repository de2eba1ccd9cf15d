package io.dure.text;

import java.util.HexFormat;

/**
 * Makes text from clients safe for a log or a terminal. Control characters, line separators and
 * bidirectional controls could otherwise forge a line, control the terminal or reorder the
 * displayed text.
 */
public final class PrintableText {
  private PrintableText() {}

  /**
   * Returns the text on one line, with each control character replaced by its JSON escape sequence.
   * Backslashes are left as they are, so escaping twice changes nothing.
   */
  public static String escape(String text) {
    if (isPrintable(text)) {
      return text;
    }
    var escaped = new StringBuilder(text.length() + 16);
    text.codePoints().forEach(c -> append(escaped, c));
    return escaped.toString();
  }

  private static void append(StringBuilder to, int c) {
    switch (c) {
      case '\n' -> to.append("\\n");
      case '\r' -> to.append("\\r");
      case '\t' -> to.append("\\t");
      default -> {
        if (isControl(c)) {
          to.append("\\u").append(HexFormat.of().toHexDigits((char) c));
        } else {
          to.appendCodePoint(c);
        }
      }
    }
  }

  /** Returns whether the text has no control character. */
  public static boolean isPrintable(String text) {
    for (int i = 0; i < text.length(); ) {
      int c = text.codePointAt(i);
      if (isControl(c)) {
        return false;
      }
      i += Character.charCount(c);
    }
    return true;
  }

  /**
   * Returns whether this is a C0 or C1 control, a line or paragraph separator, an unpaired
   * surrogate, or a character with the Unicode property Bidi_Control. Joiners are not included:
   * scripts and emoji need them.
   */
  public static boolean isControl(int c) {
    if (c >= ' ' && c <= '~') {
      return false;
    }
    return Character.isISOControl(c)
        || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)
        || c == 0x061c
        || c == 0x200e
        || c == 0x200f
        || (c >= 0x2028 && c <= 0x202e)
        || (c >= 0x2066 && c <= 0x2069);
  }
}
