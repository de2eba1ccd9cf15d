package io.dure.text;

import static java.lang.reflect.Modifier.isFinal;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.Arrays;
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

  /** A value that is already JSON, without line breaks or tabs between its tokens. */
  public record Raw(String json) {}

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

  private interface Step {
    void run() throws IOException;
  }

  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder().characterEscapes(new QuoteEscapes()).build();

  private final StringWriter out = new StringWriter(256);
  private final JsonGenerator generator;
  private final boolean exact;

  /** Creates a writer for display: it omits members without a value, and rounds doubles. */
  public JsonWriter() {
    this(false);
  }

  /** An exact writer writes every member, with {@code null} for no value, and every digit. */
  JsonWriter(boolean exact) {
    this.exact = exact;
    try {
      generator = FACTORY.createGenerator(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Adds a record (an object with the names of its components), a map, an iterable, an optional, a
   * number or a boolean. Any other value is written as a string. So is a record that declares
   * {@code toString}, which may be an ID or hide a secret.
   */
  public JsonWriter value(@Nullable Object value) {
    return switch (value) {
      case null -> write(generator::writeNull);
      case Raw(String json) -> write(() -> generator.writeRawValue(json));
      case Optional<?> optional -> value(optional.orElse(null));
      case OptionalLong number -> value(number.isPresent() ? number.getAsLong() : null);
      case Map<?, ?> map -> begin().members(map).end();
      case Record record when COMPONENTS.get(record.getClass()).isPresent() ->
          begin().members(record).end();
      case Iterable<?> list when !(list instanceof Path) -> {
        beginArray();
        list.forEach(this::value);
        yield endArray();
      }
      case Double number when !exact -> write(() -> generator.writeRawValue(rounded(number)));
      case Number _, Boolean _ -> write(() -> generator.writeRawValue(value.toString()));
      default -> write(() -> generator.writeString(value.toString()));
    };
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
    return write(generator::writeStartObject);
  }

  public JsonWriter end() {
    return write(generator::writeEndObject);
  }

  public JsonWriter beginArray() {
    return write(generator::writeStartArray);
  }

  public JsonWriter endArray() {
    return write(generator::writeEndArray);
  }

  /** Adds a value that is already JSON, without line breaks or tabs between its tokens. */
  public JsonWriter raw(String name, String json) {
    return name(name).value(new Raw(json));
  }

  public JsonWriter object(String name, Consumer<JsonWriter> fill) {
    fill.accept(name(name).begin());
    return end();
  }

  public JsonWriter array(String name, Consumer<JsonWriter> fill) {
    fill.accept(name(name).beginArray());
    return endArray();
  }

  /** Returns at most three decimal places, which is enough for display. */
  private static String rounded(double value) {
    if (!Double.isFinite(value)) {
      return "0";
    }
    return Math.abs(value) >= 1e12
        ? Long.toString((long) value)
        : Double.toString(Math.round(value * 1_000) / 1_000.0);
  }

  private JsonWriter name(String name) {
    return write(() -> generator.writeFieldName(name));
  }

  private JsonWriter write(Step step) {
    try {
      step.run();
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the JSON. Nothing may be added afterward. */
  @Override
  public String toString() {
    write(generator::close);
    // Control characters occur only in strings, where they may be escaped.
    return PrintableText.escape(out.toString());
  }

  /**
   * Leaves the control characters to {@link PrintableText}, so that all output spells them alike.
   */
  private static final class QuoteEscapes extends CharacterEscapes {
    private static final long serialVersionUID = 1L;
    private final int[] codes = standardAsciiEscapesForJSON();

    QuoteEscapes() {
      Arrays.fill(codes, 0, ' ', ESCAPE_NONE);
    }

    @Override
    public int[] getEscapeCodesForAscii() {
      return codes;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int character) {
      return null;
    }
  }
}
