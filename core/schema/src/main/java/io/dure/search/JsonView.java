package io.dure.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.search.Verdict.Reason;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A JSON value within stored bytes. An object or array locates its children in one pass when it is
 * first used, and decodes only those that are requested. Jackson's parser is not used, because it
 * is slower, and throws an exception for each record that is not JSON. Not thread-safe.
 */
final class JsonView {
  private static final int MAX_DEPTH = 100;

  /** Each child has four positions: the start and end of its quoted name, and of its value. */
  private static final int POSITIONS = 4;

  /** The steps for one child, which also bound the memory of the positions. */
  private static final int CHILD_STEPS = 100;

  private static final int[] NO_CHILDREN = {};

  /** The bytes at which skipping an object or array must look. */
  private static final boolean[] STRUCTURAL = new boolean[256];

  static {
    "\"[]{}".chars().forEach(c -> STRUCTURAL[c] = true);
  }

  private final byte[] json;
  private final int start;
  private final int end;
  private final int depth;
  private final WorkLimit work;
  private int[] children = NO_CHILDREN;
  private int size;
  private boolean located;
  private boolean complete;

  private JsonView(byte[] json, int start, int end, int depth, WorkLimit work) {
    this.json = json;
    this.end = end;
    this.start = skipSpace(start);
    this.depth = depth;
    this.work = work;
  }

  static JsonView of(byte[] json, WorkLimit work) {
    boolean hasByteOrderMark = json.length > 3 && json[0] == (byte) 0xef && json[1] == (byte) 0xbb;
    return new JsonView(json, hasByteOrderMark ? 3 : 0, json.length, 0, work);
  }

  boolean isObject() {
    return is(start, '{');
  }

  boolean isArray() {
    return is(start, '[');
  }

  boolean isString() {
    return is(start, '"');
  }

  boolean isNull() {
    return is(start, 'n') && text().equals("null");
  }

  /** Returns whether this is an object or array that is well-formed up to its end. */
  boolean isComplete() {
    locate();
    return complete;
  }

  /** Returns the number of members or elements, up to the first syntax error. */
  int size() {
    locate();
    return size;
  }

  JsonView child(int index) {
    if (depth == MAX_DEPTH) {
      throw new UnexaminedException(Reason.TOO_COSTLY, "the JSON is nested too deeply");
    }
    int at = index * POSITIONS;
    return new JsonView(json, children[at + 2], children[at + 3], depth + 1, work);
  }

  String name(int index) {
    return unescape(children[index * POSITIONS] + 1, children[index * POSITIONS + 1] - 1);
  }

  /** Returns the last member with this name, or null. */
  @Nullable JsonView member(String name) {
    byte[] wanted = name.getBytes(UTF_8);
    for (int i = isObject() ? size() - 1 : -1; i >= 0; i--) {
      int from = children[i * POSITIONS] + 1;
      int to = children[i * POSITIONS + 1] - 1;
      work.spend(1L + to - from);
      // An escape sequence makes a name longer.
      if ((to - from == wanted.length && !hasEscape(from, to))
          ? Arrays.equals(json, from, to, wanted, 0, wanted.length)
          : to - from > wanted.length && hasEscape(from, to) && name(i).equals(name)) {
        return child(i);
      }
    }
    return null;
  }

  /** Returns the payload if this is an envelope of Kafka Connect's JSON converter, or else null. */
  @Nullable JsonView payload() {
    JsonView schema = isObject() && size() == 2 && complete ? member("schema") : null;
    return schema != null && (schema.isObject() || schema.isNull()) ? member("payload") : null;
  }

  /** Returns the content of a string, or the JSON text of any other value. */
  String text() {
    return isString() && end - start > 1 ? unescape(start + 1, end - 1) : toString();
  }

  /** Returns the JSON text. */
  @Override
  public String toString() {
    work.spend(end - start);
    return new String(json, start, end - start, UTF_8);
  }

  private void locate() {
    boolean isObject = isObject();
    if (located || !(isObject || isArray())) {
      return;
    }
    work.spend(end - start);
    size = 0;
    char close = isObject ? '}' : ']';
    int at = skipSpace(start + 1);
    boolean more = !is(at, close);
    while (more) {
      int name = at;
      int nameEnd = at;
      if (isObject) {
        nameEnd = is(at, '"') ? skipString(at) : end;
        at = skipSpace(nameEnd);
        at = is(at, ':') ? skipSpace(at + 1) : end;
      }
      int valueEnd = skipValue(at);
      if (valueEnd == at || valueEnd > end) {
        at = end;
        break;
      }
      add(name, nameEnd, at, valueEnd);
      at = skipSpace(valueEnd);
      more = is(at, ',');
      at = more ? skipSpace(at + 1) : at;
    }
    complete = is(at, close) && skipSpace(at + 1) == end;
    located = true;
  }

  private void add(int name, int nameEnd, int value, int valueEnd) {
    work.spend(CHILD_STEPS);
    int at = size * POSITIONS;
    if (at == children.length) {
      children = Arrays.copyOf(children, Math.max(16 * POSITIONS, 2 * at));
    }
    children[at] = name;
    children[at + 1] = nameEnd;
    children[at + 2] = value;
    children[at + 3] = valueEnd;
    size++;
  }

  /** Returns the position after a value, which is beyond the end for an unterminated string. */
  private int skipValue(int from) {
    if (is(from, '"')) {
      return skipString(from);
    }
    byte[] bytes = json;
    int at = from;
    if (!is(at, '{') && !is(at, '[')) {
      while (at < end && bytes[at] > ' ' && bytes[at] != ',' && (bytes[at] | 0x20) != '}') {
        at++;
      }
      return at;
    }
    int open = 0;
    do {
      byte next = bytes[at];
      if (!STRUCTURAL[next & 0xff]) {
        at++;
      } else if (next == '"') {
        at = skipString(at);
      } else {
        open += next == '{' || next == '[' ? 1 : -1;
        at++;
      }
    } while (open > 0 && at < end);
    return Math.min(at, end);
  }

  private int skipString(int quote) {
    byte[] bytes = json;
    int limit = end;
    for (int at = quote + 1; at < limit; at++) {
      byte next = bytes[at];
      if (next == '"') {
        return at + 1;
      } else if (next == '\\') {
        at++;
      }
    }
    return limit + 1;
  }

  private int skipSpace(int from) {
    int at = from;
    while (at < end && json[at] >= 0 && json[at] <= ' ') {
      at++;
    }
    return at;
  }

  private boolean is(int at, char token) {
    return at < end && json[at] == token;
  }

  private boolean hasEscape(int from, int to) {
    for (int at = from; at < to; at++) {
      if (json[at] == '\\') {
        return true;
      }
    }
    return false;
  }

  private String unescape(int from, int to) {
    work.spend(to - from);
    String raw = new String(json, from, to - from, UTF_8);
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
}
