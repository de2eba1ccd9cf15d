package io.dure.exchanges;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Normalizes program output for comparison by replacing timestamps, ports, and random IDs. The
 * first ID becomes #1, and so on. Not thread-safe.
 */
final class OutputNormalizer {
  private static final Pattern TIME =
      Pattern.compile(
          "\\b1[5-9]\\d{11}\\b|\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d(:\\d\\d([.,]\\d+)?)?Z?");

  /**
   * Matches UUIDs, Kafka's Base64 IDs, producer IDs, and the hash codes in default toString output.
   */
  private static final Pattern ID =
      Pattern.compile(
          "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
              + "|(?<![\\w-])(?=[\\w-]*[a-z])(?=[\\w-]*[A-Z])[\\w-]{21}[AQgw](?![\\w-])"
              + "|(?i:(?<=producerId[=:] ?)\\d+)"
              + "|(?<=@)[0-9a-f]{5,8}\\b");

  private final Pattern port;
  private final Map<String, String> names = new HashMap<>();

  /**
   * @param port the broker port that was passed to the program
   */
  OutputNormalizer(int port) {
    this.port = Pattern.compile("\\b" + port + "\\b");
  }

  String of(String line) {
    String timeless = TIME.matcher(line).replaceAll("…");
    String portless = port.matcher(timeless).replaceAll("PORT");
    return ID.matcher(portless)
        .replaceAll(id -> names.computeIfAbsent(id.group(), _ -> "#" + (names.size() + 1)));
  }
}
