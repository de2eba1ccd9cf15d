package io.dure.table;

import java.util.regex.Pattern;

/**
 * Keeps a spreadsheet from running a text as a formula. Such a text gets an apostrophe, which an
 * import removes. So does one that already has apostrophes there, so that every text comes back.
 */
final class Formulas {
  private static final String STARTS = "=+-@＝＋－＠";

  /** A signed number is harmless. */
  private static final Pattern NUMBER = Pattern.compile("[-+]\\d+(\\.\\d+)?");

  private Formulas() {}

  static String guard(String text) {
    return startsFormula(text) ? "'" + text : text;
  }

  static String unguard(String cell) {
    return cell.startsWith("'") && startsFormula(cell.substring(1)) ? cell.substring(1) : cell;
  }

  private static boolean startsFormula(String text) {
    int at = 0;
    while (at < text.length() && (text.charAt(at) == '\'' || text.charAt(at) <= ' ')) {
      at++;
    }
    return at < text.length()
        && STARTS.indexOf(text.charAt(at)) >= 0
        && !NUMBER.matcher(text).matches();
  }
}
