package io.dure.table;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts dates and times, as spreadsheets write them, to ISO 8601. Its methods throw {@link
 * IllegalArgumentException} with a message for the user.
 */
record CellTimes(CsvOptions options) {
  private static final Pattern ISO_DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
  private static final Pattern ISO_INSTANT =
      Pattern.compile(
          "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,9})?(Z|[+-]\\d\\d:\\d\\d)");

  /** Three numbers or names of months, and then optionally a time and an offset. */
  private static final Pattern DATE_TIME =
      Pattern.compile(
          "(?i)(?<a>\\d{1,4}|[a-z]{3,9})(?<mark>[-/. ]) ?(?<b>\\d{1,2}|[a-z]{3,9})[-/.,]? ?(?<!\\d)(?<c>\\d{1,4})\\.?"
              + "(?:(?:T|,? +)(?<hour>\\d\\d?):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?"
              + "[ \u202f]?(?<half>[ap]m)? ?(?<zone>Z|UTC|GMT|[+-]\\d\\d(?::?\\d\\d)?)?)?");

  private static final int MAX_MONTH = 12;

  String date(String cell) {
    if (ISO_DATE.matcher(cell).matches()) {
      return checked(() -> LocalDate.parse(cell).toString());
    }
    LocalDateTime time = dateTime(match(cell));
    if (!time.toLocalTime().equals(LocalTime.MIDNIGHT)) {
      throw new IllegalArgumentException("has a time, but the field is a date");
    }
    return time.toLocalDate().toString();
  }

  String localTime(String cell) {
    Matcher parts = match(cell);
    if (parts.group("zone") != null) {
      throw new IllegalArgumentException("has a time zone, but the field is a local time");
    }
    return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(dateTime(parts));
  }

  String instant(String cell) {
    if (ISO_INSTANT.matcher(cell).matches()) {
      return cell;
    }
    Matcher parts = match(cell);
    LocalDateTime time = dateTime(parts);
    ZoneId zone =
        Optional.ofNullable(parts.group("zone"))
            .map(it -> checked(() -> ZoneId.of(it.toUpperCase(Locale.ROOT))))
            .or(options::zone)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "has no time zone; add one, as in --time-zone UTC or --time-zone Asia/Seoul"));
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
    if (offsets.size() != 1) {
      throw new IllegalArgumentException(
          "is skipped or repeated when the clocks change in " + zone + "; add its offset");
    }
    return time.toInstant(offsets.getFirst()).toString();
  }

  private static Matcher match(String cell) {
    Matcher parts = DATE_TIME.matcher(cell);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "is not a date; use a form such as 2026-01-31 or 2026-01-31T08:00:00Z");
    }
    return parts;
  }

  private LocalDateTime dateTime(Matcher parts) {
    return checked(
        () -> date(parts).atTime(parts.group("hour") == null ? LocalTime.MIDNIGHT : time(parts)));
  }

  private LocalDate date(Matcher parts) {
    String a = parts.group("a");
    String b = parts.group("b");
    String c = parts.group("c");
    if (a.length() == 4 && !isName(a)) {
      return LocalDate.of(Integer.parseInt(a), month(b), Integer.parseInt(c));
    }
    if (c.length() != 4) {
      throw new IllegalArgumentException("has no year of four digits");
    }
    return isDayFirst(a, b, parts.group("mark"))
        ? LocalDate.of(Integer.parseInt(c), month(b), Integer.parseInt(a))
        : LocalDate.of(Integer.parseInt(c), month(a), Integer.parseInt(b));
  }

  private boolean isDayFirst(String a, String b, String mark) {
    if (isName(a) || isName(b)) {
      return isName(b);
    }
    if (options.dateOrder().isPresent()) {
      return options.dateOrder().get() == CsvOptions.DateOrder.DMY;
    }
    int first = Integer.parseInt(a);
    int second = Integer.parseInt(b);
    if (mark.equals(".") || first > MAX_MONTH || first == second) {
      return true;
    } else if (second > MAX_MONTH) {
      return false;
    }
    throw new IllegalArgumentException(
        "may begin with the day or the month; add --date-order dmy or --date-order mdy");
  }

  private static boolean isName(String part) {
    return Character.isLetter(part.charAt(0));
  }

  private static int month(String part) {
    return isName(part)
        ? Stream.of(Month.values())
            .filter(it -> it.name().startsWith(part.toUpperCase(Locale.ROOT)))
            .findFirst()
            .orElseThrow(() -> new DateTimeException(part))
            .getValue()
        : Integer.parseInt(part);
  }

  private static LocalTime time(Matcher parts) {
    int hour = Integer.parseInt(parts.group("hour"));
    if (parts.group("half") != null) {
      ChronoField.CLOCK_HOUR_OF_AMPM.checkValidValue(hour);
      hour = hour % 12 + (parts.group("half").equalsIgnoreCase("pm") ? 12 : 0);
    }
    String fraction = Objects.requireNonNullElse(parts.group("fraction"), "") + "0".repeat(9);
    return LocalTime.of(
        hour,
        Integer.parseInt(parts.group("minute")),
        Integer.parseInt(Objects.requireNonNullElse(parts.group("second"), "0")),
        Integer.parseInt(fraction.substring(0, 9)));
  }

  private static <T> T checked(Supplier<T> conversion) {
    try {
      return conversion.get();
    } catch (DateTimeException | NumberFormatException e) {
      throw new IllegalArgumentException("is not a valid date or time", e);
    }
  }
}
