package io.dure.cli.cluster;

import io.dure.text.Version;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The previous release and this one, with their levels of {@code dure.version}. A test compares
 * what this release enables with {@code docs/operate/upgrade.md}.
 */
@SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
enum Release {
  V0_5(4, "0.5.0", "all features of release 0.5.0, as the manual of that release lists them"),
  V0_6(
      5,
      "0.6.0",
      "a record of whether a user's two SCRAM credentials are one password",
      "restore points that omit unreadable group offsets or schemas",
      "a record of the schema registry whose IDs a mirrored or restored topic has",
      "the settings for the validation of records",
      "the roles analyst and creator, restores by a team's owner, and a record of deleted teams");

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
    return (level < V0_6.level ? V0_5 : V0_6).version;
  }

  /** Returns what the levels after {@code from} enable, up to {@code to} (inclusive). */
  static List<String> enabledBetween(int from, int to) {
    return Stream.of(values())
        .filter(it -> from < it.level && it.level <= to)
        .flatMap(it -> it.enables.stream())
        .toList();
  }
}
