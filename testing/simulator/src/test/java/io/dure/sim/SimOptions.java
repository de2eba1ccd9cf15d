package io.dure.sim;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** The options of {@code ./dev sim}. Each simulation runs consecutive seeds from the first. */
record SimOptions(List<Level> levels, long firstSeed, Extent extent) {
  private static final List<String> NAMES =
      List.of("--minutes", "--seeds", "--seed", "--from", "--level", "--only");

  /** When the command ends. */
  sealed interface Extent {
    record Time(Duration total) implements Extent {}

    record Count(long seeds) implements Extent {}

    /** One seed, with its trace. */
    record Replay() implements Extent {}
  }

  static String usage(List<Level> levels) {
    return """
    Usage: ./dev sim [OPTIONS]
      --minutes N    runs new seeds for this time, such as 60 or 0.5, and at least one of each simulation
      --seeds N      runs N seeds of each simulation (default: 1000)
      --seed S       repeats one seed, and prints its trace
      --from S       the first seed (default: 0, or a random one with --minutes)
      --level LEVEL  selects a level
      --only NAME    selects a simulation
      --sabotage, --sweep, --sites: see ./dev help
    Levels (and their simulations):
    """
        + levels.stream().map(level -> "  " + level + "\n").collect(Collectors.joining());
  }

  /** Throws {@link IllegalArgumentException} with a message for the user. */
  static SimOptions parse(List<String> args, List<Level> all, RandomGenerator random) {
    Map<String, String> given = new HashMap<>();
    for (int i = 0; i < args.size(); i += 2) {
      String name = args.get(i);
      require(NAMES.contains(name), "unknown option " + name);
      require(i + 1 < args.size() && !NAMES.contains(args.get(i + 1)), name + " requires a value");
      require(given.put(name, args.get(i + 1)) == null, name + " is given twice");
    }
    List<Level> levels = select(all, given);
    if (given.containsKey("--seed")) {
      exclude(given, "--seed", "--minutes", "--seeds", "--from");
      return new SimOptions(levels, number(given, "--seed", 0, 0), new Extent.Replay());
    }
    String minutes = given.get("--minutes");
    if (minutes == null) {
      var count = new Extent.Count(number(given, "--seeds", 1, 1_000));
      return new SimOptions(levels, number(given, "--from", 0, 0), count);
    }
    exclude(given, "--minutes", "--seeds");
    require(
        minutes.matches("\\d{1,6}|\\d{0,6}\\.\\d+") && Double.parseDouble(minutes) > 0,
        "--minutes requires a positive number below a million, not " + minutes);
    return new SimOptions(
        levels,
        number(given, "--from", 0, random.nextLong(1_000_000, 2_000_000_000)),
        new Extent.Time(Duration.ofMillis(Math.round(Double.parseDouble(minutes) * 60_000))));
  }

  private static List<Level> select(List<Level> all, Map<String, String> given) {
    String level = given.getOrDefault("--level", "all");
    List<Level> levels =
        all.stream().filter(each -> level.equals("all") || each.name().equals(level)).toList();
    require(!levels.isEmpty(), "no level " + level + " in " + all);
    String only = given.get("--only");
    if (only == null) {
      return levels;
    }
    List<Level> narrowed =
        levels.stream().map(it -> it.only(only)).filter(it -> !it.simulations().isEmpty()).toList();
    require(!narrowed.isEmpty(), "no simulation " + only + " in " + levels);
    return narrowed;
  }

  private static long number(Map<String, String> given, String name, long min, long otherwise) {
    String value = given.getOrDefault(name, Long.toString(otherwise));
    require(
        value.matches("\\d{1,18}") && Long.parseLong(value) >= min,
        "%s requires an integer from %d with up to 18 digits, not %s".formatted(name, min, value));
    return Long.parseLong(value);
  }

  private static void exclude(Map<String, String> given, String name, String... others) {
    for (String other : others) {
      require(!given.containsKey(other), name + " cannot be combined with " + other);
    }
  }

  private static void require(boolean isValid, String message) {
    if (!isValid) {
      throw new IllegalArgumentException(message);
    }
  }
}
