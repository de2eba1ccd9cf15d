package io.dure.compat;

import io.dure.rpc.BalanceReport.Reason;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Maps the reason for a partition move, which release e4e672d3 sends as English text, to its code.
 */
final class ReasonText {
  private static final Map<String, Pattern> PATTERNS =
      Map.ofEntries(
          entry(
              "TOPIC_EXCHANGE",
              "in exchange for a copy of another topic, of which broker (\\S+) has too many"),
          entry("MANUAL", "asked for"),
          entry("LOST", "broker (\\S+) is dead: its copies are made on others"),
          entry("DECOMMISSIONED", "broker (\\S+) is to be emptied: its copies are made on others"),
          entry(
              "DECOMMISSIONED_WITHOUT_TARGET",
              "broker (\\S+) is to be emptied: no other broker is left for its copy"),
          entry("COPIES_MISSING", "(\\S+) of the (\\S+) copies that are wanted are there"),
          entry("RACK", "two copies are in rack (.*) while another rack has none"),
          entry(
              "TOPIC_UNEVEN",
              "of (\\S+) broker (\\S+) has (\\S+) copies and broker (\\S+) has (\\S+)"),
          entry("COPIES_UNEVEN", "broker (\\S+) has (\\S+) copies and broker (\\S+) has (\\S+)"),
          entry("DISK_UNEVEN", "broker (\\S+) holds (\\S+) MB and broker (\\S+) holds (\\S+) MB"),
          entry(
              "LEADERS_UNEVEN",
              "broker (\\S+) leads (\\S+) partitions and broker (\\S+) leads (\\S+)"),
          entry(
              "TOPIC_LEADERS_UNEVEN",
              "of (\\S+) broker (\\S+) leads (\\S+) partitions and broker (\\S+) leads (\\S+)"),
          entry(
              "TRAFFIC_UNEVEN",
              "the leaders on broker (\\S+) take in (\\S+) kB/s and those on broker (\\S+) take in (\\S+) kB/s"));

  private ReasonText() {}

  private static Map.Entry<String, Pattern> entry(String code, String regex) {
    return Map.entry(code, Pattern.compile(regex));
  }

  /** Parses a reason. Unrecognized text is used as the code and is displayed unchanged. */
  static Reason read(String text) {
    for (Map.Entry<String, Pattern> each : PATTERNS.entrySet()) {
      Matcher values = each.getValue().matcher(text);
      if (values.matches()) {
        return new Reason(
            each.getKey(),
            IntStream.rangeClosed(1, values.groupCount()).mapToObj(values::group).toList());
      }
    }
    return new Reason(text, List.of());
  }
}
