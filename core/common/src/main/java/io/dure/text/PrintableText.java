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
    for (int i = 0; i < text.length(); i++) {
      append(escaped, text.charAt(i));
    }
    return escaped.toString();
  }

  /** Appends the character, or its JSON escape sequence if it is a control character. */
  public static void append(StringBuilder to, char c) {
    switch (c) {
      case '\n' -> to.append("\\n");
      case '\r' -> to.append("\\r");
      case '\t' -> to.append("\\t");
      default -> {
        if (isControl(c)) {
          to.append("\\u").append(HexFormat.of().toHexDigits(c));
        } else {
          to.append(c);
        }
      }
    }
  }

  /** Returns whether the text has no control character. */
  public static boolean isPrintable(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (isControl(text.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether this is a C0 or C1 control, a line or paragraph separator, or a character with
   * the Unicode property Bidi_Control. Joiners are not included: scripts and emoji need them.
   */
  public static boolean isControl(int c) {
    return Character.isISOControl(c)
        || c == 0x061c
        || c == 0x200e
        || c == 0x200f
        || (c >= 0x2028 && c <= 0x202e)
        || (c >= 0x2066 && c <= 0x2069);
  }
}
