package io.dure.text;

import static java.lang.reflect.Modifier.isFinal;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes one JSON value, incrementally or from records. Characters that could control a terminal or
 * end a script are escaped. Not thread-safe.
 */
public final class JsonWriter {
  /** Marks a component, a record or a map, whose members are written in its place. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface Inline {}

  private record Component(String name, Method accessor, boolean isInline) {}

  /** The components of each record class; empty if the class declares {@code toString}. */
  private static final ClassValue<Optional<List<Component>>> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected Optional<List<Component>> computeValue(Class<?> type) {
          // The implicit method of a record is final.
          return Stream.of(type.getDeclaredMethods())
                  .anyMatch(it -> it.getName().equals("toString") && !isFinal(it.getModifiers()))
              ? Optional.empty()
              : Optional.of(
                  Stream.of(type.getRecordComponents()).map(JsonWriter::component).toList());
        }
      };

  private final StringBuilder out = new StringBuilder(256);
  private final boolean exact;
  private boolean first = true;

  /** Creates a writer for display: it omits members without a value, and rounds doubles. */
  public JsonWriter() {
    this(false);
  }

  /** An exact writer writes every member, with {@code null} for no value, and every digit. */
  JsonWriter(boolean exact) {
    this.exact = exact;
  }

  /**
   * Adds a record (an object with the names of its components), a map, an iterable, an optional, a
   * number or a boolean. Any other value is written as a string. So is a record that declares
   * {@code toString}, which may be an ID or hide a secret.
   */
  public JsonWriter value(@Nullable Object value) {
    switch (value) {
      case null -> literal("null");
      case Optional<?> optional -> value(optional.orElse(null));
      case OptionalLong number -> value(number.isPresent() ? number.getAsLong() : null);
      case Map<?, ?> map -> begin().members(map).end();
      case Record record when COMPONENTS.get(record.getClass()).isPresent() ->
          begin().members(record).end();
      case Path path -> item(path.toString());
      case Iterable<?> list -> {
        beginArray();
        list.forEach(this::value);
        endArray();
      }
      case Double number when !exact -> item(number.doubleValue());
      case Number _, Boolean _ -> literal(value.toString());
      default -> item(value.toString());
    }
    return this;
  }

  /** Adds the components of a record, or the entries of a map, to the open object. */
  public JsonWriter members(Object source) {
    if (source instanceof Map<?, ?> map) {
      map.forEach((name, member) -> put(String.valueOf(name), member));
      return this;
    }
    for (Component each : COMPONENTS.get(source.getClass()).orElseThrow()) {
      try {
        Object member = each.accessor().invoke(source);
        if (each.isInline()) {
          members(member);
        } else {
          put(each.name(), member);
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot read " + each.accessor(), e);
      }
    }
    return this;
  }

  private static Component component(RecordComponent declared) {
    Method accessor = declared.getAccessor();
    accessor.setAccessible(true);
    return new Component(declared.getName(), accessor, declared.isAnnotationPresent(Inline.class));
  }

  /** Adds a member with any {@link #value}. */
  public JsonWriter put(String name, @Nullable Object value) {
    boolean isAbsent =
        value == null || value.equals(Optional.empty()) || value.equals(OptionalLong.empty());
    return isAbsent && !exact ? this : name(name).value(value);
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

  /** Adds a value that is already JSON, without line breaks or tabs between its tokens. */
  public JsonWriter raw(String name, String json) {
    name(name).literal(PrintableText.escape(json));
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
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (Character.isSurrogate(c) && !isPaired(text, i)) {
        out.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        PrintableText.append(out, c);
      }
    }
    out.append('"');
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
