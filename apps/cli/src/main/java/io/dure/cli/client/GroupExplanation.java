package io.dure.cli.client;

import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.rpc.ExplainGroups;
import io.dure.text.QuotaWait;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Gatherers;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * What Kafka's requests do not say about a group or a queue.
 *
 * @param hiddenPartitions those in topics that the user may not describe
 * @param quotas the quotas that delay its members
 */
public record GroupExplanation(int hiddenPartitions, List<QuotaWait> quotas) {
  public static final GroupExplanation NONE = new GroupExplanation(0, List.of());

  /** Keeps a request within the limit of its size. */
  private static final int GROUPS_PER_REQUEST = 200;

  /** Returns the explanation of each group. */
  public static Map<String, GroupExplanation> of(
      ClusterOptions cluster, List<String> groups, boolean withQuotas) throws InterruptedException {
    Map<String, GroupExplanation> all = new HashMap<>();
    for (List<String> some :
        groups.stream().gather(Gatherers.windowFixed(GROUPS_PER_REQUEST)).toList()) {
      ExplainGroups.Response response = ask(cluster, new ExplainGroups(some, withQuotas));
      some.forEach(it ->
          all.put(
              it,
              new GroupExplanation(
                  response.hiddenPartitions().getOrDefault(it, 0),
                  response.quotasOfGroups().getOrDefault(it, List.of()))));
    }
    return all;
  }

  /** Returns the quotas that are delaying the clients that the user may see. */
  public static List<QuotaWait> quotas(ClusterOptions cluster) throws InterruptedException {
    return ask(cluster, new ExplainGroups(List.of(), true)).quotas();
  }

  private static ExplainGroups.Response ask(ClusterOptions cluster, ExplainGroups request)
      throws InterruptedException {
    try {
      return cluster.connection().dureAdmin().call(request, OptionalDetails.timeoutMs(cluster));
    } catch (UnsupportedVersionException _) {
      return ExplainGroups.Response.NONE;
    } catch (ExecutionException | KafkaException e) {
      SettingWarnings.print(
          List.of("hidden topics and quotas are unknown: " + FailureText.message(e)));
      return ExplainGroups.Response.NONE;
    }
  }

  public static String line(QuotaWait quota) {
    return "slowed by " + quota.text();
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>(quotas.stream().map(GroupExplanation::line).toList());
    if (hiddenPartitions > 0) {
      lines.addFirst(
          "hidden: %s of topics that you may not describe"
              .formatted(Plural.count(hiddenPartitions, "partition")));
    }
    return lines;
  }
}
