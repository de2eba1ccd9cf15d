package io.dure.rpc;

import io.dure.codec.Id;
import io.dure.text.QuotaWait;
import java.util.List;
import java.util.Map;

/**
 * Asks for what Kafka's requests do not tell a user with few permissions: how much of a group is
 * hidden from it, and which quotas delay the clients that it may see.
 *
 * @param groups those that the sender may not describe are ignored
 */
@Id(197)
public record ExplainGroups(List<String> groups, boolean withQuotas)
    implements AdminRequest<ExplainGroups.Response> {
  /**
   * @param hiddenPartitions the number of partitions in which each group has a position, and whose
   *     topics the sender may not describe. Omits the groups that have none
   * @param quotas the quotas that are delaying the sender, or members of its team, or all clients
   *     if it may describe the cluster
   * @param quotasOfGroups those among them that delay the members of each group
   */
  public record Response(
      Map<String, Integer> hiddenPartitions,
      List<QuotaWait> quotas,
      Map<String, List<QuotaWait>> quotasOfGroups) {
    public static final Response NONE = new Response(Map.of(), List.of(), Map.of());
  }
}
