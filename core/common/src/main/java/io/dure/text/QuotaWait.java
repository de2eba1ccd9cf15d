package io.dure.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The time for which clients that share a quota were throttled on one broker in the last ten
 * minutes.
 *
 * @param client a description of the clients, such as {@code user billing}
 * @param quota Kafka's name of the quota
 * @param limit the value of the quota
 * @param target the entity that the quota is set for, as names keyed by {@code user}, {@code
 *     client-id} and {@code ip}, or by {@code team}; an empty name is the default entity
 * @param waitedMs the total throttle time of all connections
 * @param overForMs the time since throttling last ended, or 0 if it is ongoing
 */
public record QuotaWait(
    String client,
    String quota,
    double limit,
    Map<String, String> target,
    long waitedMs,
    long overForMs) {
  private static final long MB = 1 << 20;
  private static final long KB = 1 << 10;

  public QuotaWait {
    target = Map.copyOf(target);
  }

  /**
   * Returns the options of {@code dure quota set} for this quota.
   *
   * @param times the factor by which to multiply the limit
   */
  public String options(int times) {
    List<String> options = new ArrayList<>();
    for (String kind : List.of("user", "client-id", "ip")) {
      if (target.containsKey(kind)) {
        String name = target.getOrDefault(kind, "");
        options.add("--" + kind + " " + (name.isEmpty() ? "'*'" : ShellWord.quote(name)));
      }
    }
    options.add(limit(times * limit));
    return String.join(" ", options);
  }

  /** Returns whether this is a quota of the user or of its team. */
  public boolean delays(String user, Optional<String> team) {
    return target.containsKey("team")
        ? team.equals(Optional.ofNullable(target.get("team")))
        : client.equals("user " + user) || client.startsWith("user " + user + ", client-id ");
  }

  public boolean delaysReads() {
    return quota.equals("consumer_byte_rate") || quota.equals("request_percentage");
  }

  /** Returns a text such as {@code the limit --consume 1KB of team shop}. */
  public String text() {
    return "the limit %s of %s".formatted(limit(limit), PrintableText.escape(client));
  }

  /** Returns the command that doubles this quota, without the name of the program. */
  public String doublingCommand() {
    String team = target.get("team");
    return (team == null ? "quota set " : "team alter " + ShellWord.quote(team) + " ") + options(2);
  }

  private String limit(double value) {
    String number = value % 1 == 0 ? String.valueOf((long) value) : String.valueOf(value);
    return switch (quota) {
      case "producer_byte_rate" -> "--produce " + size((long) value);
      case "consumer_byte_rate" -> "--consume " + size((long) value);
      case "controller_mutation_rate" -> "--partitions " + number;
      case "request_percentage" -> "--request-time " + number;
      default -> "--connections " + number;
    };
  }

  private static String size(long bytes) {
    if (bytes > 0 && bytes % MB == 0) {
      return bytes / MB + "MB";
    }
    return bytes > 0 && bytes % KB == 0 ? bytes / KB + "KB" : String.valueOf(bytes);
  }
}
