package io.dure.cli.cluster;

import io.dure.text.Version;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The releases that have added a level of {@code dure.version}, in ascending order. */
@SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
enum Release {
  V0_2(
      1,
      "0.2.0",
      "backups, restores and tiered storage",
      "restoring deleted topics, and deletion protection",
      "queues with dead letters, and streams groups",
      "changing leader.racks and the connection limits at runtime"),
  V0_3(
      2,
      "0.3.0",
      "restores of selected topics, which are writable before their history is copied",
      "accepting gaps in a backup, purging it, and merging its small objects",
      "queues that keep their state in restores and mirrors",
      "tiered storage for a mirror's copies"),
  V0_4(3, "0.4.0", "restore points of the other topics while a partition has no leader"),
  V0_5(
      4,
      "0.5.0",
      "a third replica for topics that have two and no min.insync.replicas of their own");

  private static final Pattern VERSION = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\.");

  final int level;
  final String version;
  private final List<String> enables;

  Release(int level, String version, String... enables) {
    this.level = level;
    this.version = version;
    this.enables = List.of(enables);
  }

  /** Returns the highest level that a broker with this version supports. */
  static int levelOf(String version) {
    return Stream.of(values())
        .filter(it -> rank(it.version) <= rank(version))
        .mapToInt(it -> it.level)
        .max()
        .orElse(0);
  }

  /** Returns whether a broker's release may have levels that this program does not know. */
  static boolean isLater(String version) {
    return rank(version) > rank(Version.TEXT);
  }

  /** Orders versions by their major and minor numbers. */
  private static int rank(String version) {
    Matcher numbers = VERSION.matcher(version);
    return numbers.lookingAt()
        ? 10_000 * Integer.parseInt(numbers.group(1)) + Integer.parseInt(numbers.group(2))
        : 0;
  }

  static String versionOf(int level) {
    return level == 0 ? "0.1" : values()[level - 1].version;
  }

  /** Returns what the levels after {@code from} enable, up to {@code to} (inclusive). */
  static List<String> enabledBetween(int from, int to) {
    return Stream.of(values())
        .filter(it -> from < it.level && it.level <= to)
        .flatMap(it -> it.enables.stream())
        .toList();
  }
}
