package io.dure.cli.terminal;

import java.util.Collection;
import java.util.stream.Collectors;

/** Formats regular English nouns in the singular or the plural. */
public final class Plural {
  private static final int MAX_SHOWN = 10;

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

  /** Like {@link #list}, but only counts the items after the first ten. */
  public static String shortList(String noun, Collection<?> items) {
    return list(noun, items.stream().limit(MAX_SHOWN).toList())
        + (items.size() > MAX_SHOWN ? " and " + (items.size() - MAX_SHOWN) + " more" : "");
  }
}
