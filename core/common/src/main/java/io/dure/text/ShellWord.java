package io.dure.text;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/** Quotes text for a command that a user copies into a shell. */
public final class ShellWord {
  private ShellWord() {}

  /** Returns a command line with each of the words quoted. */
  public static String join(List<String> words) {
    return words.stream().map(ShellWord::quote).collect(Collectors.joining(" "));
  }

  /**
   * Returns the text as a single word that the shell passes on unchanged. The result has no control
   * characters: text that contains them is written as {@code $'...'}, which bash and zsh support.
   */
  public static String quote(String text) {
    if (text.matches("[\\w.,:/@%+-][\\w.,:/@%+=-]*")) {
      return text;
    }
    if (PrintableText.isPrintable(text)) {
      return "'" + text.replace("'", "'\\''") + "'";
    }
    var word = new StringBuilder("$'");
    for (int c : text.codePoints().toArray()) {
      // An escaped quote would end the word in a shell that does not support this form.
      if (c == '\'' || c == '\\' || PrintableText.isControl(c)) {
        byte[] bytes = Character.toString(c).getBytes(StandardCharsets.UTF_8);
        word.append(HexFormat.of().withPrefix("\\x").formatHex(bytes));
      } else {
        word.appendCodePoint(c);
      }
    }
    return word.append('\'').toString();
  }
}
