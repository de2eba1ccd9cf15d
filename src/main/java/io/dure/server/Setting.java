package io.dure.server;

import io.dure.base.Endpoint;
import io.dure.config.SettingValues;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The declaration of one setting.
 *
 * @param range the allowed values, for messages and documentation
 * @param defaultValue as text; empty if it is determined at the start
 * @param bounds empty unless the value is a number
 */
record Setting<T>(
    String key,
    Type type,
    String unit,
    String range,
    String defaultValue,
    String text,
    Reader<T> reader,
    Optional<Bounds> bounds) {
  /** The smallest and the largest value of a number. */
  record Bounds(long min, long max) {}

  Setting(
      String key,
      Type type,
      String unit,
      String range,
      String defaultValue,
      String text,
      Reader<T> reader) {
    this(key, type, unit, range, defaultValue, text, reader, Optional.empty());
  }

  /** The type as DescribeConfigs returns it, with Kafka's code. */
  enum Type {
    BOOLEAN(1),
    STRING(2),
    INT(3),
    LONG(5),
    LIST(7),
    CLASS(8),
    PASSWORD(9);

    private final byte code;

    Type(int code) {
      this.code = (byte) code;
    }

    byte code() {
      return code;
    }
  }

  interface Reader<T> {
    T read(String value) throws ConfigException;
  }

  T read(String value) throws ConfigException {
    try {
      return reader.read(value);
    } catch (ConfigException e) {
      throw new ConfigException(
          "%s=%s is refused: %s; allowed: %s".formatted(key, value, e.getMessage(), range));
    }
  }

  static Setting<Boolean> flag(String key, boolean defaultValue, String text) {
    return new Setting<>(
        key,
        Type.BOOLEAN,
        "",
        "true or false",
        Boolean.toString(defaultValue),
        text,
        Setting::readFlag);
  }

  private static Boolean readFlag(String value) throws ConfigException {
    return switch (value.trim().toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new ConfigException("neither true nor false");
    };
  }

  static Setting<Integer> number(
      String key, String unit, int min, int max, int defaultValue, String text) {
    return new Setting<>(
        key,
        Type.INT,
        unit,
        min + " to " + max,
        Integer.toString(defaultValue),
        text,
        value -> (int) readWhole(value, min, max),
        Optional.of(new Bounds(min, max)));
  }

  static Setting<Long> number(
      String key, String unit, long min, long max, long defaultValue, String text) {
    return new Setting<>(
        key,
        Type.LONG,
        unit,
        min + " to " + max,
        Long.toString(defaultValue),
        text,
        value -> readWhole(value, min, max),
        Optional.of(new Bounds(min, max)));
  }

  /** A number for which -1, Kafka's value for "none", stands for {@code none}. */
  static Setting<Long> numberOrNone(
      String key, String unit, long min, long max, long none, long defaultValue, String text) {
    Setting<Long> number = number(key, unit, min, max, defaultValue, text);
    return new Setting<>(
        key,
        Type.LONG,
        unit,
        "-1, " + number.range(),
        number.defaultValue(),
        text,
        value -> value.strip().equals("-1") ? (Long) none : number.reader().read(value),
        number.bounds());
  }

  private static long readWhole(String value, long min, long max) throws ConfigException {
    long number;
    try {
      number = Long.parseLong(value.trim());
    } catch (NumberFormatException e) {
      throw new ConfigException("not a whole number");
    }
    if (number < min || number > max) {
      throw new ConfigException("out of range");
    }
    return number;
  }

  static Setting<String> text(String key, String range, String defaultValue, String text) {
    return new Setting<>(key, Type.STRING, "", range, defaultValue, text, String::trim);
  }

  /** A text that is never shown. */
  static Setting<String> secret(String key, String text) {
    return new Setting<>(key, Type.PASSWORD, "", "any text", "", text, String::trim);
  }

  static Setting<Endpoint> address(String key, String defaultValue, String text) {
    return new Setting<>(
        key,
        Type.STRING,
        "",
        "HOST:PORT or PROTOCOL://HOST:PORT, with commas",
        defaultValue,
        text,
        Setting::readAddress);
  }

  static Setting<Optional<Endpoint>> addressOrOff(String key, String defaultValue, String text) {
    return new Setting<>(
        key,
        Type.STRING,
        "",
        "HOST:PORT or off",
        defaultValue,
        text,
        value -> value.trim().equals("off") ? Optional.empty() : Optional.of(readAddress(value)));
  }

  static <T> Setting<T> choice(
      String key, Map<String, T> choices, String defaultValue, String text) {
    return new Setting<>(
        key,
        Type.STRING,
        "",
        String.join(", ", new TreeSet<>(choices.keySet())),
        defaultValue,
        text,
        value -> {
          T chosen = choices.get(value.trim().toLowerCase(Locale.ROOT));
          if (chosen == null) {
            throw new ConfigException("not one of these");
          }
          return chosen;
        });
  }

  static Setting<List<String>> list(String key, String range, String text) {
    return new Setting<>(key, Type.LIST, "", range, "", text, SettingValues::items);
  }

  /**
   * Parses {@code HOST:PORT}, also in Kafka's form {@code PLAINTEXT://HOST:PORT}. An empty host
   * means all addresses.
   */
  static Endpoint readAddress(String value) throws ConfigException {
    String address = value.trim().replaceFirst("^PLAINTEXT://", "");
    int colon = address.lastIndexOf(':');
    if (colon < 0 || address.contains("://") || address.contains(",")) {
      throw new ConfigException("not one HOST:PORT");
    }
    String host = address.substring(0, colon).replaceAll("^\\[|]$", "");
    int port;
    try {
      port = Integer.parseInt(address.substring(colon + 1));
    } catch (NumberFormatException e) {
      throw new ConfigException("the port is not a number");
    }
    if (port < 0 || port > 65_535) {
      throw new ConfigException("the port is not within 0 to 65535");
    }
    return new Endpoint(host.isEmpty() ? "0.0.0.0" : host, port);
  }
}
