package io.dure.cli.cluster;

import io.dure.base.LeaderRacks;
import io.dure.cli.client.ClusterView;
import io.dure.cli.client.ConnectionProbe;
import io.dure.cli.client.Parallel;
import io.dure.cli.client.RawMetadata;
import io.dure.config.BalanceKeys;
import io.dure.config.ValueType;
import io.dure.doctor.Observations;
import io.dure.doctor.Observations.Reachability;
import io.dure.memory.MemoryUse;
import io.dure.rpc.NodeStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * Collects the observations for a {@link io.dure.doctor.Checkup} with the Admin client. Values
 * whose requests time out remain unknown, except for the broker and topic lists, which are
 * required.
 */
final class ClusterHealth {
  private static final long VOTER_SILENCE_MS = 5_000;

  /** The timeout for controller requests. A controller responds either quickly or not at all. */
  private static final long CONTROLLER_MS = 2_000;

  private static final Comparator<MemoryUse> BY_LABEL =
      Comparator.comparing(use -> use.budget().label());

  private final Admin admin;
  private final NodeReports reports;
  private final ConnectionProbe path;
  private final long timeoutMs;
  private final boolean fromOutside;
  private final Map<Integer, Long> reserves = new HashMap<>();
  private LeaderRacks leaderRacks = LeaderRacks.NONE;

  ClusterHealth(
      Admin admin, NodeReports reports, ConnectionProbe path, long timeoutMs, boolean fromOutside) {
    this.reports = reports;
    this.path = path;
    this.admin = admin;
    this.fromOutside = fromOutside;
    this.timeoutMs = timeoutMs;
  }

  Observations observe() throws ExecutionException, InterruptedException, TimeoutException {
    DescribeClusterResult cluster =
        admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true));
    Collection<Node> nodes = cluster.nodes().get(timeoutMs, TimeUnit.MILLISECONDS);
    Map<Integer, Reachability> reaches = new HashMap<>();
    Map<Integer, Long> certificateLeftMs = new HashMap<>();
    List<Integer> reachable = new ArrayList<>();
    List<Node> live = nodes.stream().filter(node -> !node.isFenced()).toList();
    List<ConnectionProbe.Result> ends =
        Parallel.map(live, node -> path.probe(RawMetadata.address(node)));
    for (int i = 0; i < live.size(); i++) {
      int id = live.get(i).id();
      reaches.put(id, ConnectionProbe.reach(ends.get(i)));
      if (ends.get(i) instanceof ConnectionProbe.Result.Kafka(Optional<Long> certificateEndsMs)) {
        certificateEndsMs.ifPresent(
            endsMs -> certificateLeftMs.put(id, endsMs - System.currentTimeMillis()));
        reachable.add(id);
      }
    }
    // The queried broker may be the only one that is unaware of the controller.
    boolean hasController =
        ClusterView.controller(cluster).isPresent() || reachable.size() * 2 > live.size();
    verifyIdentities(reachable, reaches);
    BrokerDisks disks = BrokerDisks.read(admin, reachable, reserves, timeoutMs);
    // Brokers that are unreachable from this client are queried through the controller.
    List<Integer> queried = hasController ? live.stream().map(Node::id).toList() : reachable;
    Map<Integer, NodeStatus> statuses = reports.statuses(queried);
    List<Observations.Broker> brokers = new ArrayList<>();
    for (Node node : nodes) {
      Optional<NodeStatus> status = Optional.ofNullable(statuses.get(node.id()));
      brokers.add(
          new Observations.Broker(
              node.id(),
              RawMetadata.address(node),
              !node.isFenced(),
              reaches.getOrDefault(node.id(), new Reachability.NotTried()),
              Optional.ofNullable(disks.volumes().get(node.id())),
              Optional.empty(),
              Optional.empty(),
              disks.failed().getOrDefault(node.id(), List.of()),
              status.map(NodeStatus::unheard),
              status.map(NodeStatus::brokenLinks).orElse(List.of()),
              Optional.ofNullable(certificateLeftMs.get(node.id())),
              status.filter(NodeStatus::isOpenToAll).isPresent()));
    }
    Observations.Quorum quorum =
        hasController ? quorum() : new Observations.Quorum(Optional.empty(), List.of(), Map.of());
    return new Observations(
        brokers,
        partitions(reports.unflushedTopics(reachable)),
        Optional.of(quorum),
        NodeReports.each(statuses, NodeStatus::waits),
        NodeReports.each(statuses, it -> it.memory().stream().sorted(BY_LABEL).toList()),
        fromOutside,
        statuses.values().stream().flatMap(it -> it.queues().stream()).toList(),
        statuses.isEmpty() ? List.of() : reports.mirrorProblems(),
        new Observations.Racks(
            nodes.stream().filter(Node::hasRack).collect(Collectors.toMap(Node::id, Node::rack)),
            leaderRacks));
  }

  /**
   * Verifies that each address leads to the expected broker by requesting that broker's settings. A
   * broker describes only its own settings, so a rejection means that a different broker is at the
   * address. Fails if the user is not authorized.
   */
  private void verifyIdentities(List<Integer> reachable, Map<Integer, Reachability> reaches)
      throws ExecutionException, InterruptedException {
    Map<Integer, KafkaFuture<Config>> queried = new LinkedHashMap<>();
    for (int id : reachable) {
      var broker = new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(id));
      queried.put(id, admin.describeConfigs(List.of(broker)).values().get(broker));
    }
    for (Map.Entry<Integer, KafkaFuture<Config>> each : queried.entrySet()) {
      try {
        Config config = each.getValue().get(timeoutMs, TimeUnit.MILLISECONDS);
        BrokerDisks.reserve(config).ifPresent(bytes -> reserves.put(each.getKey(), bytes));
        leaderRacks = leaderRacks(config);
      } catch (ExecutionException e) {
        if (e.getCause() instanceof AuthorizationException) {
          throw e;
        }
        String why = String.valueOf(e.getCause() == null ? e : e.getCause().getMessage());
        reaches.put(
            each.getKey(),
            why.contains("broker id")
                ? new Reachability.WrongServer(why)
                : new Reachability.Unreachable("the request failed: " + why));
      } catch (TimeoutException e) {
        reaches.put(
            each.getKey(),
            new Reachability.Unreachable(
                "no response to DescribeConfigs within " + timeoutMs + " ms"));
      }
    }
  }

  private static LeaderRacks leaderRacks(Config config) {
    return Optional.ofNullable(config.get(BalanceKeys.LEADER_RACKS.key()))
        .map(ConfigEntry::value)
        .map(value -> new LeaderRacks(ValueType.items(value)))
        .orElse(LeaderRacks.NONE);
  }

  /** Returns the voters that have caught up recently, relative to the leader's timestamp. */
  private static Set<Integer> responsive(QuorumInfo info) {
    long newestMs =
        info.voters().stream()
            .mapToLong(voter -> voter.lastCaughtUpTimestamp().orElse(0))
            .max()
            .orElse(0);
    return info.voters().stream()
        .filter(voter -> newestMs - voter.lastCaughtUpTimestamp().orElse(0) < VOTER_SILENCE_MS)
        .map(QuorumInfo.ReplicaState::replicaId)
        .collect(Collectors.toSet());
  }

  private Observations.Quorum quorum() throws InterruptedException {
    try {
      QuorumInfo info =
          admin.describeMetadataQuorum().quorumInfo().get(CONTROLLER_MS, TimeUnit.MILLISECONDS);
      long end =
          info.voters().stream().mapToLong(QuorumInfo.ReplicaState::logEndOffset).max().orElse(0);
      Map<Integer, Long> behind = new HashMap<>();
      List<Integer> voters = new ArrayList<>();
      for (QuorumInfo.ReplicaState voter : info.voters()) {
        voters.add(voter.replicaId());
        if (voter.logEndOffset() >= 0) {
          behind.put(voter.replicaId(), end - voter.logEndOffset());
        }
      }
      Optional<Integer> leader =
          info.leaderId() < 0 ? Optional.empty() : Optional.of(info.leaderId());
      return new Observations.Quorum(leader, voters, behind, responsive(info));
    } catch (ExecutionException | TimeoutException e) {
      return new Observations.Quorum(Optional.empty(), List.of(), Map.of());
    }
  }

  private List<Observations.Partition> partitions(Set<String> unflushed)
      throws ExecutionException, InterruptedException, TimeoutException {
    Set<String> topics =
        admin
            .listTopics(new ListTopicsOptions().listInternal(true))
            .names()
            .get(timeoutMs, TimeUnit.MILLISECONDS);
    Set<TopicPartition> moving = ClusterView.moving(admin).keySet();
    List<Observations.Partition> partitions = new ArrayList<>();
    for (TopicDescription topic :
        admin
            .describeTopics(topics)
            .allTopicNames()
            .get(timeoutMs, TimeUnit.MILLISECONDS)
            .values()) {
      for (TopicPartitionInfo each : topic.partitions()) {
        partitions.add(
            new Observations.Partition(
                topic.name(),
                each.partition(),
                each.leader() == null || each.leader().isEmpty()
                    ? Optional.empty()
                    : Optional.of(each.leader().id()),
                each.replicas().stream().map(Node::id).toList(),
                each.isr().stream().map(Node::id).toList(),
                each.replicas().size() / 2 + 1,
                moving.contains(new TopicPartition(topic.name(), each.partition())),
                Optional.empty(),
                unflushed.contains(topic.name())));
      }
    }
    return partitions;
  }
}
