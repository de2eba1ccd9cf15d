package io.dure.cli.terminal;

import java.util.Collection;
import java.util.stream.Collectors;

/** Formats regular English nouns in the singular or the plural. */
public final class Plural {
  private Plural() {}

  /** Returns a count with its noun, such as {@code 1 partition} or {@code 6 partitions}. */
  public static String count(long count, String noun) {
    return count + " " + noun(count, noun);
  }

  /** Returns the form of a noun that agrees with the count. */
  public static String noun(long count, String noun) {
    return count == 1 ? noun : noun + "s";
  }

  /** Returns a noun followed by items, such as {@code broker 3} or {@code brokers 2, 3}. */
  public static String list(String noun, Collection<?> items) {
    return noun(items.size(), noun)
        + " "
        + items.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }
}
