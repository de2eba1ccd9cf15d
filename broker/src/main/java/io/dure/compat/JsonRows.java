package io.dure.compat;

import io.dure.base.JsonWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses the output of another broker's {@link JsonWriter}: an array of objects whose values are
 * strings or numbers, without whitespace.
 */
final class JsonRows {
  private final String json;
  private int position;

  private JsonRows(String json) {
    this.json = json;
  }

  /**
   * Returns each object's values by name. Throws {@link IllegalArgumentException} or {@link
   * IndexOutOfBoundsException} if the text has any other form.
   */
  static List<Map<String, String>> parse(String json) {
    var reader = new JsonRows(json);
    List<Map<String, String>> rows = new ArrayList<>();
    reader.sequence('[', ']', () -> rows.add(reader.object()));
    return rows;
  }

  private Map<String, String> object() {
    Map<String, String> values = new HashMap<>();
    sequence(
        '{',
        '}',
        () -> {
          String name = string();
          expect(':');
          values.put(name, json.charAt(position) == '"' ? string() : number());
        });
    return values;
  }

  private void sequence(char open, char close, Runnable element) {
    expect(open);
    if (!accept(close)) {
      do {
        element.run();
      } while (accept(','));
      expect(close);
    }
  }

  private String number() {
    int start = position;
    while ("-.0123456789".indexOf(json.charAt(position)) >= 0) {
      position++;
    }
    return json.substring(start, position);
  }

  private String string() {
    expect('"');
    var text = new StringBuilder();
    while (!accept('"')) {
      text.append(accept('\\') ? escaped() : json.charAt(position++));
    }
    return text.toString();
  }

  private char escaped() {
    char code = json.charAt(position++);
    return switch (code) {
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> {
        position += 4;
        yield (char) Integer.parseInt(json, position - 4, position, 16);
      }
      default -> code;
    };
  }

  private boolean accept(char wanted) {
    boolean found = json.charAt(position) == wanted;
    if (found) {
      position++;
    }
    return found;
  }

  private void expect(char wanted) {
    if (!accept(wanted)) {
      throw new IllegalArgumentException("expected " + wanted + " at position " + position);
    }
  }
}
