package io.dure.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The allowed values of a setting and their parser. Immutable. */
public final class ValueType<T> {
  /** The type as DescribeConfigs returns it, with Kafka's code. */
  public enum Code {
    BOOLEAN(1),
    STRING(2),
    INT(3),
    LONG(5),
    DOUBLE(6),
    LIST(7),
    CLASS(8),
    PASSWORD(9);

    private final byte id;

    Code(int id) {
      this.id = (byte) id;
    }

    public byte id() {
      return id;
    }
  }

  /** The minimum and maximum value of an integer setting. */
  public record Bounds(long min, long max) {}

  interface Parser<T> {
    T parse(String text) throws InvalidValue;
  }

  /**
   * A restriction on new values. Stored values are exempt, because an earlier release may have
   * accepted them.
   */
  private interface Constraint<T> {
    void check(String text, T value) throws InvalidValue;
  }

  static final ValueType<Boolean> BOOLEAN =
      new ValueType<>(Code.BOOLEAN, "true or false", ValueType::parseBoolean);
  static final ValueType<String> PASSWORD =
      new ValueType<>(Code.PASSWORD, "any string", String::trim);
  static final ValueType<List<String>> LIST =
      new ValueType<>(Code.LIST, "a list", ValueType::items);
  static final ValueType<Double> RATIO =
      new ValueType<>(Code.DOUBLE, "0.0 to 1.0", ValueType::parseDouble)
          .where((_, value) -> checkRange(value >= 0, value <= 1, 0.0, 1.0));

  private final Code code;
  private final String range;
  private final String unit;
  private final Optional<Bounds> bounds;
  private final List<String> choices;
  private final Parser<T> parser;
  private final Constraint<T> constraint;

  /**
   * @param range the allowed values, for messages and documentation
   */
  ValueType(Code code, String range, Parser<T> parser) {
    this(code, range, "", Optional.empty(), List.of(), parser, (_, _) -> {});
  }

  private ValueType(
      Code code,
      String range,
      String unit,
      Optional<Bounds> bounds,
      List<String> choices,
      Parser<T> parser,
      Constraint<T> constraint) {
    this.code = code;
    this.range = range;
    this.unit = unit;
    this.bounds = bounds;
    this.choices = choices;
    this.parser = parser;
    this.constraint = constraint;
  }

  public static ValueType<Integer> int32(int min) {
    return int32(min, Integer.MAX_VALUE);
  }

  public static ValueType<Integer> int32(int min, int max) {
    return integer(Code.INT, min, max, text -> (int) parseInteger(text, Code.INT));
  }

  static ValueType<Long> int64(long min) {
    return int64(min, Long.MAX_VALUE);
  }

  static ValueType<Long> int64(long min, long max) {
    return integer(Code.LONG, min, max, text -> parseInteger(text, Code.LONG));
  }

  private static <N extends Number> ValueType<N> integer(
      Code code, long min, long max, Parser<N> parser) {
    Constraint<N> inRange =
        (_, value) -> checkRange(value.longValue() >= min, value.longValue() <= max, min, max);
    var bounds = Optional.of(new Bounds(min, max));
    return new ValueType<>(code, min + " to " + max, "", bounds, List.of(), parser, inRange);
  }

  static ValueType<String> string(String range) {
    return new ValueType<>(Code.STRING, range, String::trim);
  }

  /** Returns a list type that drops empty items. */
  static ValueType<List<String>> strings(String range) {
    return new ValueType<>(
        Code.LIST, range, text -> items(text).stream().filter(item -> !item.isEmpty()).toList());
  }

  static ValueType<List<String>> distinctStrings(String range) {
    return new ValueType<>(Code.LIST, range, LIST.parser)
        .where((_, value) -> {
          if (value.contains("") || value.stream().distinct().count() < value.size()) {
            throw new InvalidValue("the list has an empty or repeated item");
          }
        });
  }

  /** Returns a type that accepts exactly one of the choices. */
  static ValueType<String> oneOf(String... choices) {
    return new ValueType<String>(Code.STRING, String.join(", ", choices), text -> text)
        .among(List::of, choices);
  }

  /**
   * Returns a type that accepts one of the choices, ignoring case. The parsed value is in lower
   * case.
   */
  static ValueType<String> choice(String... choices) {
    Parser<String> lowerCase = text -> text.trim().toLowerCase(Locale.ROOT);
    return new ValueType<>(Code.STRING, String.join(", ", choices), lowerCase)
        .among(List::of, choices);
  }

  static ValueType<List<String>> listOf(String... choices) {
    return new ValueType<>(Code.LIST, "a list of " + String.join(", ", choices), LIST.parser)
        .among(items -> items, choices);
  }

  /**
   * Returns a type that accepts only the name of one Kafka class whose function is built in. The
   * parsed value is whether the class is specified.
   */
  static ValueType<Boolean> onlyClass(String name, String... formerNames) {
    return new ValueType<Boolean>(Code.CLASS, name + " or empty", text -> !text.isBlank())
        .where((text, isNamed) -> {
          if (isNamed && !text.trim().equals(name) && !List.of(formerNames).contains(text.trim())) {
            throw new InvalidValue("custom classes are not supported");
          }
        });
  }

  /** Returns this type with a unit for the help text. */
  ValueType<T> in(String newUnit) {
    return new ValueType<>(code, range, newUnit, bounds, choices, parser, constraint);
  }

  /** Returns this type extended by -1, which is parsed as {@code none}. */
  ValueType<T> orNone(T none) {
    Parser<T> either = text -> text.strip().equals("-1") ? none : read(text);
    return new ValueType<>(code, "-1, " + range, unit, bounds, choices, either, (_, _) -> {});
  }

  /** Returns this type restricted to strings that match the regular expression. */
  ValueType<T> matching(String regex, String advice) {
    Pattern pattern = Pattern.compile(regex);
    return where((text, value) -> {
      constraint.check(text, value);
      if (!pattern.matcher(text).matches()) {
        throw new InvalidValue(advice);
      }
    });
  }

  private ValueType<T> where(Constraint<T> newConstraint) {
    return new ValueType<>(code, range, unit, bounds, choices, parser, newConstraint);
  }

  private ValueType<T> among(Function<T, List<String>> itemsOf, String[] allowed) {
    Constraint<T> isAllowed = (_, value) -> checkChoices(itemsOf.apply(value), allowed);
    return new ValueType<>(code, range, unit, bounds, List.of(allowed), parser, isAllowed);
  }

  public Code code() {
    return code;
  }

  public String range() {
    return range;
  }

  public String unit() {
    return unit;
  }

  /** Returns the bounds, or empty if this is not an integer type. */
  public Optional<Bounds> bounds() {
    return bounds;
  }

  /** Returns the allowed strings or list items; empty if the type does not enumerate them. */
  public List<String> choices() {
    return choices;
  }

  /** Parses and validates the startup value of the given key. */
  public T read(String key, String text) throws ConfigException {
    try {
      return read(text);
    } catch (InvalidValue e) {
      throw rejected(key, text, String.valueOf(e.getMessage()));
    }
  }

  /** Returns the error for an invalid startup value. */
  public ConfigException rejected(String key, String text, String reason) {
    return new ConfigException(
        "%s=%s is invalid: %s; allowed: %s".formatted(key, text, reason, range));
  }

  T read(String text) throws InvalidValue {
    T value = parser.parse(text);
    constraint.check(text, value);
    return value;
  }

  /** Parses a stored value without checking its range. Returns empty if it is not of this type. */
  Optional<T> stored(String text) {
    try {
      return Optional.of(parser.parse(text));
    } catch (InvalidValue _) {
      return Optional.empty();
    }
  }

  /** Returns the items of a comma-separated list. */
  public static List<String> items(String text) {
    return text.isBlank() ? List.of() : Arrays.stream(text.split(",")).map(String::strip).toList();
  }

  private static boolean parseBoolean(String text) throws InvalidValue {
    boolean value = text.strip().equalsIgnoreCase("true");
    if (!value && !text.strip().equalsIgnoreCase("false")) {
      throw new InvalidValue("not a boolean", "Expected value to be either true or false");
    }
    return value;
  }

  private static long parseInteger(String text, Code code) throws InvalidValue {
    try {
      long value = Long.parseLong(text.strip());
      if (code == Code.INT && value != (int) value) {
        throw new InvalidValue("out of range", "Not a number of type INT");
      }
      return value;
    } catch (NumberFormatException _) {
      throw new InvalidValue("not an integer", "Not a number of type " + code);
    }
  }

  private static double parseDouble(String text) throws InvalidValue {
    try {
      return Double.parseDouble(text.strip());
    } catch (NumberFormatException _) {
      throw new InvalidValue("not a number", "Not a number of type DOUBLE");
    }
  }

  private static void checkRange(boolean atLeast, boolean atMost, Number min, Number max)
      throws InvalidValue {
    if (!atLeast || !atMost) {
      String limit = atLeast ? "no more than " + max : "at least " + min;
      throw new InvalidValue("out of range", "Value must be " + limit);
    }
  }

  private static void checkChoices(List<String> items, String[] choices) throws InvalidValue {
    if (!List.of(choices).containsAll(items)) {
      throw new InvalidValue(
          "unknown value", "String must be one of: " + String.join(", ", choices));
    }
  }
}
