package io.dure.exchanges;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Makes the output of a program comparable: replaces times, ports and random ids. The first id
 * becomes #1, and so on. Used by one thread.
 */
final class PlainLines {
  private static final Pattern TIME =
      Pattern.compile(
          "\\b1[5-9]\\d{11}\\b|\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d(:\\d\\d([.,]\\d+)?)?Z?");

  /**
   * UUIDs, Kafka's ids in Base64, producer ids, and the hash codes in the default text of objects.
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
   * @param port of the broker that the program was given
   */
  PlainLines(int port) {
    this.port = Pattern.compile("\\b" + port + "\\b");
  }

  String of(String line) {
    String timeless = TIME.matcher(line).replaceAll("…");
    String portless = port.matcher(timeless).replaceAll("PORT");
    return ID.matcher(portless)
        .replaceAll(id -> names.computeIfAbsent(id.group(), _ -> "#" + (names.size() + 1)));
  }
}
