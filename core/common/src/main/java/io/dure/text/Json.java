package io.dure.text;

import java.util.LinkedHashMap;
import java.util.Map;

/** JSON output of commands, built from records, maps and lists. */
public final class Json {
  private Json() {}

  /** Creates a map for a JSON object from alternating names and values. */
  public static Map<String, Object> object(Object... keysAndValues) {
    var map = new LinkedHashMap<String, Object>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      map.put((String) keysAndValues[i], keysAndValues[i + 1]);
    }
    return map;
  }

  /**
   * Returns the value as JSON, with {@code null} for an unknown member; see {@link
   * JsonWriter#value}.
   */
  public static String write(Object value) {
    return new JsonWriter(true).value(value).toString();
  }
}
