package io.dure.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A topic that a broker creates at startup. */
public record InitialTopic(
    String name, int partitions, short replicas, Optional<String> cleanupPolicy) {
  static final ValueType<List<InitialTopic>> LIST =
      new ValueType<>(
          ValueType.Code.LIST,
          "comma-separated NAME:PARTITIONS:REPLICAS[:POLICY]",
          InitialTopic::read);

  /** Matches one topic. The policy may be a list, so a comma does not always end an entry. */
  private static final Pattern ENTRY =
      Pattern.compile(
          "\\G([\\w.-]{1,249}):([1-9]\\d{0,8}):([1-9]\\d{0,3})"
              + "(?::((?:compact|delete)(?:,(?:compact|delete))?)?)?(?:[,\\s]+|$)");

  private static List<InitialTopic> read(String value) throws InvalidValue {
    List<InitialTopic> topics = new ArrayList<>();
    Matcher entry = ENTRY.matcher(value);
    int end = 0;
    while (entry.find()) {
      topics.add(
          new InitialTopic(
              entry.group(1),
              Integer.parseInt(entry.group(2)),
              Short.parseShort(entry.group(3)),
              Optional.ofNullable(entry.group(4))));
      end = entry.end();
    }
    if (end < value.length()) {
      throw new InvalidValue("cannot parse \"" + value.substring(end) + "\"");
    }
    return topics;
  }
}
