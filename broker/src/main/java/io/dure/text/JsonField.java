package io.dure.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The condition {@code PATH=VALUE} on a JSON document. The path consists of member names and array
 * indexes, such as {@code items.0.sku} or {@code items[0].sku}; without an index, any element of an
 * array may match. Strings are compared without their quotes, and numbers by value. The document is
 * scanned once, up to the first match, and no tree is built. Jackson's parser is not used, because
 * it is slower, and throws an exception for each record that is not JSON.
 */
final class JsonField {
  private static final int MAX_DEPTH = 200;
  private static final int MAX_NUMBER_CHARS = 100;

  private final List<String> path;
  private final String expected;
  private final Optional<BigDecimal> expectedNumber;

  private JsonField(List<String> path, String expected) {
    this.path = path;
    this.expected = expected;
    this.expectedNumber = number(expected);
  }

  static JsonField parse(String condition) {
    int equals = condition.indexOf('=');
    String dotted =
        condition
            .substring(0, Math.max(equals, 0))
            .strip()
            .replaceAll("\\[(\\d+)]", ".$1")
            .replaceFirst("^\\$?\\.", "");
    List<String> path = List.of(dotted.split("\\.", -1));
    if (path.contains("")) {
      throw new IllegalArgumentException(
          "a field filter has the form PATH=VALUE, such as customer.id=42, but got " + condition);
    }
    return new JsonField(path, condition.substring(equals + 1));
  }

  boolean matches(byte[] document) {
    var scan = new Scan(document);
    scan.value(0, true, 0);
    return scan.found;
  }

  private static Optional<BigDecimal> number(String text) {
    try {
      return text.length() > MAX_NUMBER_CHARS
          ? Optional.empty()
          : Optional.of(new BigDecimal(text));
    } catch (NumberFormatException notANumber) {
      return Optional.empty();
    }
  }

  /** One pass over a document. A match or a syntax error moves the position to the end. */
  private final class Scan {
    private final byte[] json;
    private int at;
    private boolean found;

    Scan(byte[] json) {
      this.json = json;
    }

    /**
     * Reads one value.
     *
     * @param step the index of the next path element
     * @param onPath whether the path elements before {@code step} lead to this value
     */
    void value(int step, boolean onPath, int depth) {
      if (depth > MAX_DEPTH) {
        stop();
      } else if (accept('{')) {
        members(step, onPath && step < path.size(), depth);
      } else if (accept('[')) {
        elements(step, onPath, depth);
      } else if (scalarMatches(onPath && step == path.size())) {
        found = true;
        stop();
      }
    }

    private void members(int step, boolean onPath, int depth) {
      if (accept('}')) {
        return;
      }
      do {
        require('"');
        int start = at;
        int end = skipString();
        boolean selected = onPath && path.get(step).equals(unescape(start, end));
        require(':');
        value(step + 1, selected, depth + 1);
      } while (accept(','));
      require('}');
    }

    private void elements(int step, boolean onPath, int depth) {
      if (accept(']')) {
        return;
      }
      boolean indexed =
          onPath && step < path.size() && path.get(step).chars().allMatch(Character::isDigit);
      int index = 0;
      do {
        if (indexed) {
          value(step + 1, path.get(step).equals(Integer.toString(index++)), depth + 1);
        } else {
          value(step, onPath, depth + 1);
        }
      } while (accept(','));
      require(']');
    }

    private boolean scalarMatches(boolean selected) {
      if (accept('"')) {
        int start = at;
        int end = skipString();
        return selected && end < json.length && expected.equals(unescape(start, end));
      }
      int start = at;
      while (at < json.length && json[at] > ' ' && ",]}".indexOf(json[at]) < 0) {
        at++;
      }
      if (!selected || at == start) {
        return false;
      }
      String literal = new String(json, start, at - start, UTF_8);
      return literal.equals(expected)
          || expectedNumber
              .flatMap(wanted -> number(literal).filter(actual -> actual.compareTo(wanted) == 0))
              .isPresent();
    }

    /** Moves past the closing quote and returns its position, or the length if it is missing. */
    private int skipString() {
      while (at < json.length && json[at] != '"') {
        at += json[at] == '\\' ? 2 : 1;
      }
      int end = Math.min(at, json.length);
      at = Math.min(at + 1, json.length);
      return end;
    }

    private String unescape(int start, int end) {
      String raw = new String(json, start, end - start, UTF_8);
      if (raw.indexOf('\\') < 0) {
        return raw;
      }
      var text = new StringBuilder();
      int i = 0;
      while (i < raw.length()) {
        char c = raw.charAt(i++);
        if (c != '\\' || i == raw.length()) {
          text.append(c);
        } else if (isUnicodeEscape(raw, i)) {
          text.append((char) HexFormat.fromHexDigits(raw, i + 1, i + 5));
          i += 5;
        } else {
          char escaped = raw.charAt(i++);
          int control = "bfnrt".indexOf(escaped);
          text.append(control < 0 ? escaped : "\b\f\n\r\t".charAt(control));
        }
      }
      return text.toString();
    }

    private static boolean isUnicodeEscape(String raw, int i) {
      return raw.charAt(i) == 'u'
          && i + 5 <= raw.length()
          && raw.substring(i + 1, i + 5).chars().allMatch(HexFormat::isHexDigit);
    }

    private boolean accept(char token) {
      while (at < json.length && json[at] >= 0 && json[at] <= ' ') {
        at++;
      }
      if (at < json.length && json[at] == token) {
        at++;
        return true;
      }
      return false;
    }

    private void require(char token) {
      if (!accept(token)) {
        stop();
      }
    }

    private void stop() {
      at = json.length;
    }
  }
}
