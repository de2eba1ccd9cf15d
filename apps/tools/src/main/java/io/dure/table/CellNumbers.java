package io.dure.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.LongNode;
import io.dure.schema.ExactJson;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads numbers as spreadsheets write them: with a decimal point or comma, and with separators of
 * thousands. Its methods throw {@link IllegalArgumentException} with a message for the user.
 */
final class CellNumbers {
  private static final int MAX_CHARS = 1_000;
  private static final int MAX_LONG_DIGITS = 18;
  private static final String SPACES = " '’\u00a0\u202f";
  private static final Pattern PLAIN =
      Pattern.compile("-?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d{1,9})?");
  private static final Pattern GROUPED =
      Pattern.compile("-?[1-9]\\d{0,2}(_\\d{2})*(_\\d{3})+(\\.\\d*)?");
  private static final Pattern AMBIGUOUS = Pattern.compile("-?[1-9]\\d{0,2}[.,]\\d{3}");

  private final Optional<Character> givenMark;

  /** Whether 1.234 may be a thousand, as in the locales that do not separate cells by commas. */
  private boolean mayGroupWithPoints;

  CellNumbers(CsvOptions options, char separator) {
    givenMark = options.decimalMark();
    mayGroupWithPoints = separator != ',';
  }

  JsonNode number(String cell, boolean isInteger) {
    int point = simplePoint(cell);
    if (point == cell.length() && point <= MAX_LONG_DIGITS && !cell.equals("-0")) {
      return LongNode.valueOf(Long.parseLong(cell));
    }
    boolean isClear =
        point > 0
            && point < cell.length()
            && givenMark.orElse('.') == '.'
            && (!mayGroupWithPoints || cell.length() - point != 4);
    String text = isClear ? cell : normalized(cell);
    if (isInteger && (text.contains("e") || text.contains("E"))) {
      throw new IllegalArgumentException(
          "has an exponent, so a spreadsheet may have rounded it; format the column as text");
    }
    if (text.equals("-0")) {
      return ExactJson.number(text);
    }
    if (simplePoint(text) == text.length()) {
      return BigIntegerNode.valueOf(new BigInteger(text));
    }
    return ExactJson.number(isJson(text) ? text : new BigDecimal(text).toString());
  }

  private static boolean isJson(String number) {
    int first = number.startsWith("-") ? 1 : 0;
    int point = simplePoint(number);
    return point > 0 && (number.charAt(first) != '0' || point == first + 1);
  }

  /**
   * Returns the position of the point in a number such as -12.5, the length of one without a point,
   * or -1 for any other text.
   */
  private static int simplePoint(String text) {
    int first = text.startsWith("-") ? 1 : 0;
    int point = text.length();
    for (int at = first; at < text.length(); at++) {
      char next = text.charAt(at);
      if (next == '.' && point == text.length() && at > first && at < text.length() - 1) {
        point = at;
      } else if (next < '0' || next > '9') {
        return -1;
      }
    }
    return text.length() > first && text.length() <= MAX_CHARS ? point : -1;
  }

  /** Returns the number with a decimal point, and without separators of thousands. */
  private String normalized(String cell) {
    if (cell.length() > MAX_CHARS) {
      throw new IllegalArgumentException("is too long for a number");
    }
    String signed = cell.replace('−', '-').replaceFirst("^\\+", "");
    char mark = givenMark.orElseGet(() -> markOf(signed));
    var text = new StringBuilder();
    for (int i = 0; i < signed.length(); i++) {
      char next = signed.charAt(i);
      boolean groups = next == '.' || next == ',' || SPACES.indexOf(next) >= 0;
      text.append(next == mark ? '.' : groups ? '_' : next);
    }
    if (signed.contains("_")
        || !(PLAIN.matcher(text).matches() || GROUPED.matcher(text).matches())) {
      throw new IllegalArgumentException(
          givenMark
              .map(it -> "is not a number with the decimal mark " + it)
              .orElse("is not a number"));
    }
    mayGroupWithPoints |= mark == ',';
    return text.toString().replace("_", "");
  }

  private char markOf(String number) {
    int comma = number.lastIndexOf(',');
    int point = number.lastIndexOf('.');
    if (AMBIGUOUS.matcher(number).matches() && (comma >= 0 || mayGroupWithPoints)) {
      throw new IllegalArgumentException(
          "may have a decimal mark or a separator of thousands; name the mark that begins a fraction, with --decimal-mark '.' or --decimal-mark ','");
    }
    char last = comma > point ? ',' : '.';
    boolean isRepeated = number.indexOf(last) != Math.max(comma, point);
    return (last == ',') == isRepeated ? '.' : ',';
  }
}
