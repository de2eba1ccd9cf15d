package io.dure.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats durations such as {@code 7d} or {@code 1h30m} and sizes such as {@code 1GiB}.
 * The name of a setting determines its unit. KB and KiB both mean 1,024 bytes. Invalid text causes
 * an {@link IllegalArgumentException} with a message for the user.
 */
public final class Units {
  private record Unit(String symbol, long factor) {}

  /** Largest unit first, in milliseconds. */
  private static final List<Unit> DURATIONS =
      List.of(
          new Unit("d", 86_400_000),
          new Unit("h", 3_600_000),
          new Unit("m", 60_000),
          new Unit("s", 1_000),
          new Unit("ms", 1));

  /** Largest unit first, in bytes. */
  private static final List<Unit> SIZES =
      List.of(
          new Unit("TiB", 1L << 40),
          new Unit("GiB", 1L << 30),
          new Unit("MiB", 1L << 20),
          new Unit("KiB", 1L << 10));

  private static final long WEEK_MS = 7 * 86_400_000L;
  private static final String NUMBER = "(\\d{1,19}(?:\\.\\d{1,19})?) ?";

  /** Lowercase only, because M could mean months or megabytes. */
  private static final Pattern DURATION_PART = Pattern.compile(NUMBER + "(ms|min|[smhdw]) ?");

  private static final Pattern SIZE =
      Pattern.compile(NUMBER + "(?:([KMGT])i?)?B?", Pattern.CASE_INSENSITIVE);

  private static final Pattern WITH_UNIT = Pattern.compile("-?[\\d.]+ ?[a-zA-Z].*");

  private static final Pattern SIZE_SETTING =
      Pattern.compile(
          ".*(\\.bytes|\\.bytes\\.per\\.second|\\.throttled\\.rate|\\.receive\\.size"
              + "|\\.buffer\\.size|_byte_rate)");

  private Units() {}

  /**
   * Returns the value of a setting as the plain number that a broker expects, such as {@code
   * 604800000} for {@code retention.ms=7d}. Returns the text unchanged if it is not a number with a
   * unit, or if the setting is neither a duration nor a size.
   */
  public static String parse(String setting, String text) {
    if (!WITH_UNIT.matcher(text.strip()).matches()) {
      return text;
    }
    Optional<Unit> unit = durationUnit(setting);
    if (unit.isEmpty()) {
      return isSize(setting) ? String.valueOf(parseBytes(text)) : text;
    }
    long ms = parseDurationMs(text);
    if (ms % unit.get().factor() != 0) {
      throw new IllegalArgumentException(
          "'%s' is not a multiple of 1%s, the unit of %s"
              .formatted(text, unit.get().symbol(), setting));
    }
    return String.valueOf(ms / unit.get().factor());
  }

  /**
   * Returns the value of a setting with the largest unit that represents it exactly, such as {@code
   * 7d}, which {@link #parse} accepts. Returns the value unchanged if there is no larger unit.
   */
  public static String format(String setting, String value) {
    if (!value.matches("[1-9]\\d{0,17}")) {
      return value;
    }
    long number = Long.parseLong(value);
    Optional<Unit> unit = durationUnit(setting);
    if (unit.isPresent()) {
      return inLargest(DURATIONS, number, unit.get().factor());
    }
    return isSize(setting) ? inLargest(SIZES, number, 1) : value;
  }

  /** Parses a duration with units, such as {@code 90s}, {@code 1.5h} or {@code 1h30m}. */
  public static long parseDurationMs(String text) {
    String rest = text.strip();
    Matcher part = DURATION_PART.matcher(rest);
    BigDecimal ms = BigDecimal.ZERO;
    int at = 0;
    do {
      if (!part.region(at, rest.length()).lookingAt()) {
        throw new IllegalArgumentException(
            "'%s' is not a valid duration; use a value such as 500ms, 30s, 15m, 12h or 7d"
                .formatted(text));
      }
      ms = ms.add(times(part.group(1), durationFactor(part.group(2))));
      at = part.end();
    } while (at < rest.length());
    return rounded(ms, text);
  }

  /** Parses a size such as {@code 512}, {@code 10MB} or {@code 1.5GiB}. */
  public static long parseBytes(String text) {
    Matcher size = SIZE.matcher(text.strip());
    if (!size.matches()) {
      throw new IllegalArgumentException(
          "'%s' is not a valid size; use a value such as 500KB, 10MB or 1GiB".formatted(text));
    }
    String prefix = size.group(2);
    int power = prefix == null ? 0 : 1 + "KMGT".indexOf(prefix.toUpperCase(Locale.ROOT));
    return rounded(times(size.group(1), 1L << (10 * power)), text);
  }

  /** Formats a duration, rounded down to its two largest units, such as {@code 1d 6h}. */
  public static String formatDuration(long ms) {
    for (int i = 0; i < DURATIONS.size() - 1; i++) {
      Unit unit = DURATIONS.get(i);
      if (ms >= unit.factor()) {
        Unit next = DURATIONS.get(i + 1);
        long rest = next.factor() == 1 ? 0 : (ms % unit.factor()) / next.factor();
        return (ms / unit.factor()) + unit.symbol() + (rest == 0 ? "" : " " + rest + next.symbol());
      }
    }
    return ms <= 0 ? "0s" : ms + "ms";
  }

  private static boolean isSize(String setting) {
    return SIZE_SETTING.matcher(setting).matches();
  }

  private static Optional<Unit> durationUnit(String setting) {
    String symbol =
        switch (setting.substring(setting.lastIndexOf('.') + 1)) {
          case "ms" -> "ms";
          case "seconds" -> "s";
          case "minutes" -> "m";
          case "hours" -> "h";
          default -> "";
        };
    return DURATIONS.stream().filter(unit -> unit.symbol().equals(symbol)).findFirst();
  }

  private static long durationFactor(String written) {
    String symbol = written.equals("min") ? "m" : written;
    return DURATIONS.stream()
        .filter(unit -> unit.symbol().equals(symbol))
        .map(Unit::factor)
        .findFirst()
        .orElse(WEEK_MS);
  }

  private static String inLargest(List<Unit> units, long number, long factor) {
    return units.stream()
        .filter(unit -> unit.factor() > factor && number % (unit.factor() / factor) == 0)
        .findFirst()
        .map(unit -> (number / (unit.factor() / factor)) + unit.symbol())
        .orElse(String.valueOf(number));
  }

  private static BigDecimal times(String number, long factor) {
    return new BigDecimal(number).multiply(BigDecimal.valueOf(factor));
  }

  private static long rounded(BigDecimal value, String text) {
    try {
      return value.setScale(0, RoundingMode.HALF_UP).longValueExact();
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException("'%s' is too large".formatted(text), e);
    }
  }
}
