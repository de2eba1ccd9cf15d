package io.dure.operations.preview;

import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterReader;
import io.dure.operations.GroupReader;
import io.dure.operations.GroupReader.Committed;
import io.dure.operations.GroupReader.Group;
import io.dure.operations.GroupReader.Listing;
import io.dure.operations.NodeView;
import io.dure.operations.TopicStatistics;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Order;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.QueueReport;
import io.dure.rpc.TeamReport;
import io.dure.security.Acl;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Measures what is in use, for one preview. Each reading is made when it is first needed, and only
 * once. Methods block.
 */
final class Usage {
  /** The time after which no further queue or user is examined. Commands wait for ten seconds. */
  private static final long TIMEOUT_MS = 5_000;

  private final NodeView node;
  private final ClusterReader cluster;
  private final GroupReader reader;
  private final long deadlineMs;

  private @Nullable Listing listing;
  private @Nullable Map<String, Group> groups;
  private @Nullable Map<String, List<Committed>> committed;
  private @Nullable List<TeamReport> teams;
  private final Map<String, Optional<QueueReport>> queues = new HashMap<>();
  private final Map<String, Optional<ListClients.Response>> clients = new HashMap<>();

  Usage(NodeView node, ClusterClient client) {
    this.node = node;
    this.cluster = new ClusterReader(node, client);
    this.reader = new GroupReader(node, client);
    this.deadlineMs = node.wallMs() + TIMEOUT_MS;
  }

  long wallMs() {
    return node.wallMs();
  }

  /** See {@link ClusterReader#offsets}. */
  Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, long timestampMs) {
    return cluster.offsets(partitions, timestampMs);
  }

  Map<TopicPartition, Long> sizes(List<TopicPartition> partitions) {
    return new TopicStatistics(node, cluster).sizes(partitions);
  }

  DescribeTiers.Response tiers(List<String> topics) {
    return Optional.of(new DescribeTiers(topics))
        .filter(_ -> !topics.isEmpty())
        .flatMap(it -> node.request(node.self(), it))
        .orElse(new DescribeTiers.Response(Map.of()));
  }

  Listing listing() {
    if (listing == null) {
      listing = reader.list();
    }
    return listing;
  }

  Optional<Group> group(String id) {
    if (groups == null) {
      groups = listing().groups().stream().collect(Collectors.toMap(Group::id, it -> it));
    }
    return Optional.ofNullable(groups.get(id));
  }

  /** Returns empty if the offsets cannot be read. Reads those of all groups at once. */
  Optional<List<Committed>> committed(Group group) {
    if (committed == null) {
      committed =
          reader.committed(listing().groups().stream().filter(it -> !it.isShare()).toList());
    }
    return Optional.ofNullable(committed.get(group.id()));
  }

  Optional<QueueReport> queue(String id) {
    return queues.computeIfAbsent(id, _ -> read(() -> reader.queue(id)));
  }

  /** Returns the clients of a principal, which may stand for all users, with their uses. */
  Optional<ListClients.Response> clients(String principal) {
    var selection = principal.equals(Acl.EVERYONE) ? Selection.ALL : Selection.ofUser(principal);
    var request = new ListClients(selection, Scope.ALL, Optional.empty(), true, Order.RECENT);
    return clients.computeIfAbsent(principal, _ -> read(() -> cluster.clients(request)));
  }

  Optional<TeamReport> team(String name) {
    if (teams == null) {
      teams = node.teams();
    }
    return teams.stream().filter(it -> it.team().name().equals(name)).findAny();
  }

  private <T> Optional<T> read(Supplier<T> request) {
    try {
      return node.wallMs() > deadlineMs ? Optional.empty() : Optional.of(request.get());
    } catch (ClusterClient.Rejected _) {
      return Optional.empty();
    }
  }
}
