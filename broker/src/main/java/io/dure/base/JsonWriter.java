package io.dure.base;

import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Writes one JSON value incrementally. Not thread-safe. */
public final class JsonWriter {
  private final StringBuilder out = new StringBuilder(256);
  private final boolean terminal;
  private boolean first = true;

  /** Creates a writer for a web page or a program. */
  public JsonWriter() {
    this(false);
  }

  private JsonWriter(boolean terminal) {
    this.terminal = terminal;
  }

  /** Creates a writer that escapes all characters that could control a terminal. */
  static JsonWriter forTerminal() {
    return new JsonWriter(true);
  }

  /**
   * Adds a map, an iterable, an optional ({@code null} if empty), a number or a boolean. Any other
   * value is written as a string.
   */
  JsonWriter value(Object value) {
    switch (value) {
      case Map<?, ?> map -> {
        begin();
        map.forEach((name, member) -> name(String.valueOf(name)).value(member));
        end();
      }
      case Iterable<?> list -> {
        beginArray();
        list.forEach(this::value);
        endArray();
      }
      case Optional<?> optional -> optional.ifPresentOrElse(this::value, () -> literal("null"));
      case Number _, Boolean _ -> literal(value.toString());
      default -> item(value.toString());
    }
    return this;
  }

  /** Begins an object, either as the whole value or in an array. */
  public JsonWriter begin() {
    comma();
    out.append('{');
    first = true;
    return this;
  }

  public JsonWriter end() {
    out.append('}');
    first = false;
    return this;
  }

  public JsonWriter beginArray() {
    comma();
    out.append('[');
    first = true;
    return this;
  }

  public JsonWriter endArray() {
    out.append(']');
    first = false;
    return this;
  }

  public JsonWriter put(String name, String value) {
    return name(name).item(value);
  }

  public JsonWriter put(String name, long value) {
    return name(name).item(value);
  }

  public JsonWriter put(String name, double value) {
    return name(name).item(value);
  }

  public JsonWriter put(String name, boolean value) {
    return name(name).value(value);
  }

  /** Adds a value that is already JSON. */
  public JsonWriter raw(String name, String json) {
    name(name).literal(json);
    return this;
  }

  public JsonWriter object(String name, Consumer<JsonWriter> fill) {
    fill.accept(name(name).begin());
    return end();
  }

  public JsonWriter array(String name, Consumer<JsonWriter> fill) {
    fill.accept(name(name).beginArray());
    return endArray();
  }

  public JsonWriter item(long value) {
    comma();
    out.append(value);
    return this;
  }

  public JsonWriter item(double value) {
    comma();
    append(value);
    return this;
  }

  public JsonWriter item(String value) {
    comma();
    quote(value);
    return this;
  }

  /** Writes at most three decimal places, which is enough for display. */
  private void append(double value) {
    if (!Double.isFinite(value)) {
      out.append('0');
    } else if (Math.abs(value) >= 1e12) {
      out.append((long) value);
    } else {
      long thousandths = Math.round(value * 1_000);
      out.append(thousandths / 1_000.0);
    }
  }

  private JsonWriter name(String name) {
    item(name);
    out.append(':');
    first = true;
    return this;
  }

  private void literal(String json) {
    comma();
    out.append(json);
  }

  private void comma() {
    if (!first) {
      out.append(',');
    }
    first = false;
  }

  private void quote(String text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '"' -> out.append("\\\"");
        case '\\' -> out.append("\\\\");
        case '\n' -> out.append("\\n");
        case '\r' -> out.append("\\r");
        case '\t' -> out.append("\\t");
        default -> {
          if (terminal ? PrintableText.isControl(c) : breaksScript(text, i)) {
            out.append("\\u").append(HexFormat.of().toHexDigits(c));
          } else {
            out.append(c);
          }
        }
      }
    }
    out.append('"');
  }

  private static boolean breaksScript(String text, int i) {
    char c = text.charAt(i);
    return c < ' '
        || c == 0x2028
        || c == 0x2029
        || (Character.isSurrogate(c) && !isPaired(text, i));
  }

  private static boolean isPaired(String text, int i) {
    return Character.isHighSurrogate(text.charAt(i))
        ? i + 1 < text.length() && Character.isLowSurrogate(text.charAt(i + 1))
        : i > 0 && Character.isHighSurrogate(text.charAt(i - 1));
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
