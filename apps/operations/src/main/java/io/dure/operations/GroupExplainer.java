package io.dure.operations;

import io.dure.admin.AclText;
import io.dure.metadata.Access;
import io.dure.metadata.TopicImage;
import io.dure.metadata.team.TeamMember;
import io.dure.operations.GroupReader.Committed;
import io.dure.operations.GroupReader.Group;
import io.dure.rpc.AdminRequest.DescribeNode;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Order;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ClientStatus;
import io.dure.rpc.ExplainGroups;
import io.dure.rpc.QueueReport;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.QuotaWait;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Responds to {@link ExplainGroups}. Thread-safe.
 *
 * @param node not filtered for any user
 * @param client the broker's own client
 */
public record GroupExplainer(NodeView node, ClusterClient client) {
  /** A client runs briefly between two delays, and one long delay may follow a large fetch. */
  private static final long RECENT_MS = 60_000;

  /** Blocks, and throws {@link ClusterClient.Rejected} if a group cannot be read. */
  public ExplainGroups.Response explain(ExplainGroups request, String principal, Access access) {
    Set<String> wanted =
        request.groups().stream()
            .filter(it -> access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.GROUP, it))
            .collect(Collectors.toSet());
    List<QuotaWait> quotas = request.withQuotas() ? quotas(principal, access) : List.of();
    return new ExplainGroups.Response(
        hiddenPartitions(wanted, access), quotas, quotasOfGroups(wanted, quotas));
  }

  private Map<String, Integer> hiddenPartitions(Set<String> wanted, Access access) {
    Predicate<String> isHidden =
        it -> !access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, it);
    if (wanted.isEmpty()
        || node.image().topics().stream().map(TopicImage::name).noneMatch(isHidden)) {
      return Map.of();
    }
    var reader = new GroupReader(node, client);
    List<Group> groups =
        reader.list().groups().stream().filter(it -> wanted.contains(it.id())).toList();
    var committed = reader.committed(groups.stream().filter(it -> !it.isShare()).toList());
    Map<String, Integer> hidden = new HashMap<>();
    for (Group group : groups) {
      Stream<String> topics =
          group.isShare()
              ? reader.queue(group.id()).partitions().stream().map(QueueReport.Partition::topic)
              : Optional.ofNullable(committed.get(group.id()))
                  .orElseGet(() -> reader.committed(group))
                  .stream()
                  .map(Committed::topic);
      topics.filter(isHidden).forEach(_ -> hidden.merge(group.id(), 1, Integer::sum));
    }
    return hidden;
  }

  /** Returns each quota once, as the broker that has delayed its clients longest reports it. */
  private List<QuotaWait> quotas(String principal, Access access) {
    boolean seesAll = access.allowsQuietlyOnCluster(AclOperation.DESCRIBE);
    Set<String> teammates = node.image().teams().teammatesOf(principal);
    Map<List<String>, QuotaWait> longest = new LinkedHashMap<>();
    PeerConsoles.all(node, DescribeNode::new).values().stream()
        .flatMap(it -> it.waits().stream())
        .filter(it -> it.overForMs() < RECENT_MS)
        .filter(wait -> seesAll || teammates.stream().anyMatch(it -> delays(wait, it)))
        .sorted(Comparator.comparingLong(QuotaWait::waitedMs).reversed())
        .forEach(it -> longest.putIfAbsent(List.of(it.client(), it.quota()), it));
    return List.copyOf(longest.values());
  }

  private boolean delays(QuotaWait wait, String principal) {
    Optional<String> team = node.image().teams().member(principal).map(TeamMember::team);
    return wait.delays(AclText.user(principal), team);
  }

  private Map<String, List<QuotaWait>> quotasOfGroups(Set<String> wanted, List<QuotaWait> quotas) {
    List<QuotaWait> ofReads = quotas.stream().filter(QuotaWait::delaysReads).toList();
    Map<String, List<QuotaWait>> byGroup = new HashMap<>();
    if (wanted.isEmpty() || ofReads.isEmpty()) {
      return byGroup;
    }
    var request = new ListClients(Selection.ALL, Scope.ACTIVE, Optional.empty(), true, Order.OUT);
    for (ClientStatus each : new ClusterReader(node, client).clients(request).clients()) {
      List<QuotaWait> own =
          ofReads.stream().filter(it -> delays(it, each.key().principal())).toList();
      each.uses().stream()
          .filter(it -> it.kind() == ClientStatus.Use.Kind.GROUP && wanted.contains(it.name()))
          .filter(_ -> !own.isEmpty() && each.throttledMs().total() > 0)
          .forEach(it ->
              byGroup.merge(
                  it.name(),
                  own,
                  (a, b) -> Stream.concat(a.stream(), b.stream()).distinct().toList()));
    }
    return byGroup;
  }
}
