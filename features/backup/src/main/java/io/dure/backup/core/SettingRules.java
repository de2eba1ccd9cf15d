package io.dure.backup.core;

import static io.dure.text.ProgramName.DURE;

import io.dure.base.NodeId;
import io.dure.rpc.BackupRequest.DescribeSettings.Response;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Compares the startup settings of the nodes. The retention must not depend on which of them is the
 * controller, or one node with a shorter value would delete the older points (invariant 1).
 *
 * <p>Without a cluster-wide retention, the longest startup value of any node applies.
 */
public final class SettingRules {
  private static final int MAX_LISTED = 10;

  /**
   * @param clusterWideMs the cluster-wide value of {@code backup.retention.ms}
   * @param recordedMs the longest startup value that a controller has last found
   * @param nodes all registered nodes, including those that are offline
   * @param reported the settings of the nodes that have reported them to this controller
   * @param isWaiting whether a first response may still arrive
   */
  public record Readings(
      Optional<Long> clusterWideMs,
      Optional<Long> recordedMs,
      Set<NodeId> nodes,
      Map<NodeId, Response> reported,
      boolean isWaiting) {
    private Set<NodeId> silent() {
      Set<NodeId> silent = new TreeSet<>(nodes);
      silent.removeAll(reported.keySet());
      return silent;
    }
  }

  private SettingRules() {}

  /** Returns the age at which points expire, or empty if it is unknown and none may expire. */
  public static Optional<Long> retentionMs(Readings in) {
    return in.clusterWideMs().or(() -> longestStartupMs(in));
  }

  /** A node that has not reported its value counts with the longest that was found before. */
  public static Optional<Long> longestStartupMs(Readings in) {
    Optional<Long> reported =
        in.reported().values().stream().map(Response::retentionMs).max(Long::compare);
    return in.silent().isEmpty()
        ? reported
        : in.recordedMs().map(ms -> Math.max(ms, reported.orElse(ms)));
  }

  /** Returns a sentence with the remedy for each setting that differs or is unknown. */
  public static List<String> notices(Readings in) {
    List<String> notices = new ArrayList<>();
    if (retentionMs(in).isEmpty() && !in.isWaiting()) {
      notices.add(
          ("No point expires, because backup.retention.ms of broker(s) %s is unknown. Start, upgrade"
                  + " or remove them.")
              .formatted(listed(in.silent())));
    }
    differences(in, it -> Long.toString(it.retentionMs()))
        .filter(_ -> in.clusterWideMs().isEmpty())
        .map(it ->
            ("The brokers have different values of backup.retention.ms (%s). The longest applies."
                    + " Set one for all: %s config set broker all backup.retention.ms=MS")
                .formatted(it, DURE))
        .ifPresent(notices::add);
    differences(in, it -> Long.toString(it.intervalMs()))
        .map(it ->
            ("The brokers have different values of backup.interval.ms (%s). The controller's"
                    + " applies. Start all brokers with the same value.")
                .formatted(it))
        .ifPresent(notices::add);
    List<Long> digests =
        new TreeMap<>(in.reported())
            .values().stream().flatMap(it -> it.secretDigest().stream()).distinct().toList();
    differences(
            in,
            it ->
                it.secretDigest().map(its -> "secret " + (digests.indexOf(its) + 1)).orElse("none"))
        .map(it ->
            ("The brokers have different values of backup.secret (%s). A point needs that of the"
                    + " controller that has taken it. Start all brokers with the same value.")
                .formatted(it))
        .ifPresent(notices::add);
    return notices;
  }

  /** Returns the sentence that replaces the notices while the settings of nodes may be outdated. */
  public static String restartNotice(Collection<NodeId> restarted) {
    return ("It is unknown whether the settings still differ, because broker(s) %s have not reported"
            + " theirs since a restart. Repeat the check in a moment.")
        .formatted(listed(restarted));
  }

  /** Returns the values with their nodes, unless all nodes have the same. */
  private static Optional<String> differences(Readings in, Function<Response, String> value) {
    Map<String, Set<NodeId>> byValue = new TreeMap<>();
    in.reported()
        .forEach(
            (node, it) -> byValue.computeIfAbsent(value.apply(it), _ -> new TreeSet<>()).add(node));
    return Optional.of(
            byValue.entrySet().stream()
                .limit(MAX_LISTED)
                .map(it -> it.getKey() + " on " + listed(it.getValue()))
                .collect(Collectors.joining("; ")))
        .filter(_ -> byValue.size() > 1);
  }

  private static String listed(Collection<NodeId> nodes) {
    String first =
        nodes.stream()
            .limit(MAX_LISTED)
            .map(it -> Integer.toString(it.value()))
            .collect(Collectors.joining(", "));
    return nodes.size() > MAX_LISTED
        ? first + " and " + (nodes.size() - MAX_LISTED) + " more"
        : first;
  }
}
