package io.dure.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.terminal.CommandException;
import io.dure.text.TimeExpression;
import io.dure.text.Units;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.header.Header;
import picocli.CommandLine.Option;

/** The options of {@code dure produce} that hide records from queues until a time. */
final class ProduceDelayOptions {
  static final String HEADER = "dure-deliver-at";
  static final String TOPIC_SETTING = "share.deliver.later.enable";

  @Option(
      names = "--deliver-at",
      paramLabel = "TIME",
      description = "Deliver the records to queues at this time, such as 2026-01-31T08:00.")
  Optional<String> at = Optional.empty();

  @Option(
      names = "--delay",
      paramLabel = "DURATION",
      description = "Deliver each record to queues after this delay, such as 10m.")
  Optional<String> delay = Optional.empty();

  boolean isGiven() {
    return at.isPresent() || delay.isPresent();
  }

  /** Validates the options, and returns a function that sets the delivery time of a record. */
  UnaryOperator<List<Header>> headers(InstantSource clock) {
    if (at.isPresent() && delay.isPresent()) {
      throw new CommandException("use only one of --deliver-at and --delay");
    }
    if (at.isPresent()) {
      long timeMs = timeMs(at.get(), clock.millis());
      return headers -> with(headers, timeMs);
    }
    if (delay.isPresent()) {
      long delayMs = delayMs(delay.get(), clock.millis());
      return headers -> with(headers, clock.millis() + delayMs);
    }
    return UnaryOperator.identity();
  }

  private static long timeMs(String text, long nowMs) {
    // Elsewhere, a duration is a time in the past.
    if (text.strip().matches("\\d{4}-.*|\\d+|now")) {
      try {
        return TimeExpression.parse(text, nowMs, ZoneId.systemDefault());
      } catch (IllegalArgumentException e) {
        // Reported below, without the forms that do not apply here.
      }
    }
    throw new CommandException(
        "--deliver-at expects a time such as 2026-01-31T08:00 or 2026-01-31T08:00:00Z, but got "
            + text
            + "; for a duration, use --delay");
  }

  private static long delayMs(String text, long nowMs) {
    try {
      return Math.min(Units.parseDurationMs(text), Long.MAX_VALUE / 2 - nowMs);
    } catch (IllegalArgumentException e) {
      throw new CommandException("--delay: " + e.getMessage());
    }
  }

  private static List<Header> with(List<Header> headers, long timeMs) {
    var result = new ArrayList<Header>(headers);
    result.removeIf(header -> header.key().equals(HEADER));
    result.add(new ProduceRecord.NamedValue(HEADER, Long.toString(timeMs).getBytes(UTF_8)));
    return result;
  }
}
