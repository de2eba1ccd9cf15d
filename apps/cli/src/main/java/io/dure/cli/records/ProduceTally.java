package io.dure.cli.records;

import io.dure.cli.terminal.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Counts the results of {@code dure produce}, which arrive in input order. */
final class ProduceTally {
  private static final int MAX_RANGES_SHOWN = 10;

  private final List<Range> missing = new ArrayList<>();
  private Optional<String> first = Optional.empty();
  private long acknowledged;
  private long sent;
  private boolean hasInvalid;

  /** A range of record numbers; both ends are inclusive. */
  private record Range(long from, long to) {
    @Override
    public String toString() {
      return from == to ? String.valueOf(from) : from + " to " + to;
    }
  }

  void acknowledged(long number) {
    sent = number;
    acknowledged++;
  }

  /**
   * @param reason the text to append to "was not acknowledged"
   */
  void rejected(long number, String reason) {
    sent = number;
    if (first.isEmpty()) {
      first = Optional.of("record " + number + " was not acknowledged" + reason);
    }
    if (!missing.isEmpty() && missing.getLast().to() == number - 1) {
      missing.add(new Range(missing.removeLast().from(), number));
    } else {
      missing.add(new Range(number, number));
    }
  }

  /** Reports an invalid record instead of the valid ones that have failed in its batch. */
  void invalid(String message) {
    if (!hasInvalid) {
      hasInvalid = true;
      first = Optional.of(message);
    }
  }

  boolean hasFailure() {
    return first.isPresent();
  }

  long acknowledged() {
    return acknowledged;
  }

  /**
   * Describes the first failure and which records were acknowledged, or returns empty if no record
   * failed.
   */
  Optional<String> failure() {
    return first.map(what ->
        what
            + System.lineSeparator()
            + "%d of %s acknowledged%s; no further records were sent"
                .formatted(
                    acknowledged,
                    Plural.count(sent, "record"),
                    acknowledged == 0 ? "" : " (not acknowledged: " + missing() + ")"));
  }

  private String missing() {
    String shown =
        missing.stream()
            .limit(MAX_RANGES_SHOWN)
            .map(Range::toString)
            .collect(Collectors.joining(", "));
    return missing.size() <= MAX_RANGES_SHOWN ? shown : shown + " and others";
  }
}
