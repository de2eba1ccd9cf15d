package io.dure.admin;

import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * A sum of which some parts may be unknown. It is then shown as "at least N", or as "unknown" if
 * the other parts add up to nothing, and never as exact or as zero. The console's {@code
 * figures.js} applies the same rule.
 *
 * @param known the sum of the known parts, which are not negative
 */
public record Total(long known, long unknownParts) {
  public static final Total ZERO = new Total(0, 0);

  public static Total of(Optional<Long> part) {
    return new Total(part.orElse(0L), part.isPresent() ? 0 : 1);
  }

  public static Total of(Stream<Optional<Long>> parts) {
    return parts.map(Total::of).reduce(ZERO, Total::plus);
  }

  public Total plus(Total other) {
    return new Total(known + other.known, unknownParts + other.unknownParts);
  }

  public boolean isExact() {
    return unknownParts == 0;
  }

  /** Returns the sum or its lower bound, or empty if that bound is zero. */
  public Optional<Long> atLeast() {
    return isExact() || known > 0 ? Optional.of(known) : Optional.empty();
  }

  public String text() {
    return text(String::valueOf);
  }

  public String text(LongFunction<String> format) {
    return atLeast().map(it -> (isExact() ? "" : "at least ") + format.apply(it)).orElse("unknown");
  }
}
