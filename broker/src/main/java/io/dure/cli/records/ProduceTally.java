package io.dure.cli.records;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Counts the results of the records of {@code dure produce}, which come in the order of the lines.
 */
final class ProduceTally {
  private static final int RANGES_TOLD = 10;

  private final List<Range> missing = new ArrayList<>();
  private Optional<String> first = Optional.empty();
  private long acknowledged;
  private long sent;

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
   * @param why the text that follows "was not acknowledged"
   */
  void refused(long number, String why) {
    sent = number;
    if (first.isEmpty()) {
      first = Optional.of("record " + number + " was not acknowledged" + why);
    }
    if (!missing.isEmpty() && missing.getLast().to() == number - 1) {
      missing.add(new Range(missing.removeLast().from(), number));
    } else {
      missing.add(new Range(number, number));
    }
  }

  long acknowledged() {
    return acknowledged;
  }

  /** Describes the first failure and which records are acknowledged; empty if there was none. */
  Optional<String> failure() {
    return first.map(what ->
        what
            + System.lineSeparator()
            + "%d of the first %d records are acknowledged%s; no further ones were sent"
                .formatted(acknowledged, sent, acknowledged == 0 ? "" : ", all but " + missing()));
  }

  private String missing() {
    String told =
        missing.stream().limit(RANGES_TOLD).map(Range::toString).collect(Collectors.joining(", "));
    return missing.size() <= RANGES_TOLD ? told : told + " and others";
  }
}
