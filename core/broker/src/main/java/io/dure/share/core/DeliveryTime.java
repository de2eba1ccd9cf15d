package io.dure.share.core;

import io.dure.config.TopicKeys;
import io.dure.metadata.TopicSettings;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.OptionalLong;

/**
 * The header that hides a record from share consumers until a time. Its value is text: decimal
 * milliseconds since the epoch, or an ISO-8601 instant. If a record has several, the last counts.
 */
public final class DeliveryTime {
  public static final String HEADER = "dure-deliver-at";

  /** The end of the year 9999. A later time is probably in the wrong unit. */
  private static final long MAX_MS = 253_402_300_799_999L;

  private static final int MAX_BYTES = 64;

  private DeliveryTime() {}

  public static boolean isEnabled(TopicSettings topic) {
    return topic.get(TopicKeys.DELIVER_LATER);
  }

  /**
   * Returns the time in milliseconds since the epoch, or empty if the value is malformed. The time
   * is rounded up and is never negative.
   */
  public static OptionalLong parse(byte[] value) {
    if (value.length == 0 || value.length > MAX_BYTES) {
      return OptionalLong.empty();
    }
    long ms = 0;
    for (byte each : value) {
      if (each < '0' || each > '9') {
        return parseInstant(new String(value, StandardCharsets.US_ASCII));
      }
      ms = ms * 10 + (each - '0');
      if (ms > MAX_MS) {
        return OptionalLong.empty();
      }
    }
    return OptionalLong.of(ms);
  }

  private static OptionalLong parseInstant(String text) {
    try {
      long ms = Instant.parse(text).plusNanos(999_999).toEpochMilli();
      return ms > MAX_MS ? OptionalLong.empty() : OptionalLong.of(Math.max(0, ms));
    } catch (DateTimeException | ArithmeticException _) {
      return OptionalLong.empty();
    }
  }
}
