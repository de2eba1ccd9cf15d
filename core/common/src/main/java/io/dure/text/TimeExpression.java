package io.dure.text;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a point in time as a user types it. */
public final class TimeExpression {
  private static final Pattern DATE_TIME =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)(?:[T ](\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?))?"
              + " ?(Z|UTC|[+-]\\d\\d(?::?\\d\\d)?)?",
          Pattern.CASE_INSENSITIVE);

  /**
   * Zero, or a time after 1973. A shorter number is probably a time in seconds or a duration
   * without a unit, and would silently select all records.
   */
  private static final Pattern EPOCH_MS = Pattern.compile("0|\\d{12,18}");

  private TimeExpression() {}

  /**
   * Returns the time in milliseconds since the Unix epoch, which is never negative.
   *
   * @param text {@code now}; a duration before now, such as {@code 1h} or {@code -1h}; a date,
   *     {@code today} or {@code yesterday}, which means its start; a date and time with an optional
   *     UTC offset; or epoch milliseconds
   * @param zone the zone of a date or time without an offset
   * @throws IllegalArgumentException with a message for the user if the text is not a time
   */
  public static long parse(String text, long nowMs, ZoneId zone) {
    String time = text.strip();
    if (time.equalsIgnoreCase("now")) {
      return nowMs;
    }
    if (time.equalsIgnoreCase("today") || time.equalsIgnoreCase("yesterday")) {
      return LocalDate.ofInstant(Instant.ofEpochMilli(nowMs), zone)
          .minusDays(time.equalsIgnoreCase("today") ? 0 : 1)
          .atStartOfDay(zone)
          .toInstant()
          .toEpochMilli();
    }
    if (EPOCH_MS.matcher(time).matches()) {
      return Long.parseLong(time);
    }
    Matcher date = DATE_TIME.matcher(time);
    try {
      // Kafka gives negative timestamps special meanings, such as the latest offset.
      return Math.max(
          0,
          date.matches()
              ? epochMs(date, zone)
              : nowMs - Units.parseDurationMs(time.startsWith("-") ? time.substring(1) : time));
    } catch (DateTimeException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          ("'%s' is not a valid time; use a duration before now (30m, 1h, 7d), a date (2026-01-31, today, yesterday),"
                  + " a date and time (2026-01-31T08:00, 2026-01-31T08:00:00Z), or epoch milliseconds")
              .formatted(text),
          e);
    }
  }

  private static long epochMs(Matcher date, ZoneId defaultZone) {
    LocalDate day = LocalDate.parse(date.group(1));
    LocalTime time = date.group(2) == null ? LocalTime.MIDNIGHT : LocalTime.parse(date.group(2));
    ZoneId zone =
        date.group(3) == null ? defaultZone : ZoneId.of(date.group(3).toUpperCase(Locale.ROOT));
    return ZonedDateTime.of(day, time, zone).toInstant().toEpochMilli();
  }
}
