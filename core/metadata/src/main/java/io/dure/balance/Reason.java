package io.dure.balance;

import java.util.List;
import java.util.stream.Stream;

/**
 * The reason for moving a partition.
 *
 * @param values the values for the placeholders in the code's text, which is defined in the {@code
 *     doctor} package
 */
public record Reason(Code code, List<String> values) {
  /** The names are part of the admin API. */
  public enum Code {
    LOST,
    DECOMMISSIONED,
    DECOMMISSIONED_WITHOUT_TARGET,
    COPIES_MISSING,
    RACK,
    LEADER_RACK,
    TOPIC_UNEVEN,
    TOPIC_EXCHANGE,
    COPIES_UNEVEN,
    DISK_UNEVEN,
    DISK_OVERFULL,
    LEADERS_UNEVEN,
    TOPIC_LEADERS_UNEVEN,
    SENT_BYTES_UNEVEN
  }

  static Reason of(Code code, Object... values) {
    return new Reason(code, Stream.of(values).map(String::valueOf).toList());
  }
}
