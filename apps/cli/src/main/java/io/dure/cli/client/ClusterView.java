package io.dure.cli.client;

import static io.dure.text.Json.object;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.ListPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TimeoutException;

/** A snapshot of the brokers and partitions of a cluster, as reported by the Admin client. */
public record ClusterView(
    String clusterId, Optional<Integer> controller, List<Broker> brokers, List<Partition> topics) {

  /**
   * The timeout for controller requests. The controller responds either immediately or not at all.
   */
  private static final int CONTROLLER_MS = 2_000;

  /**
   * A broker. {@code live} is false if the broker is fenced, or appears only in the replica list of
   * a partition.
   */
  public record Broker(int id, String address, Optional<String> rack, boolean live) {}

  /**
   * A partition, with its replicas in order of preference.
   *
   * @param adding the replicas that are being added and do not count toward a majority yet
   * @param removing the replicas that are about to be removed
   */
  public record Partition(
      String topic,
      int index,
      Optional<Integer> leader,
      List<Integer> replicas,
      List<Integer> inSync,
      List<Integer> adding,
      List<Integer> removing) {
    public TopicPartition topicPartition() {
      return new TopicPartition(topic, index);
    }

    public boolean isReassigning() {
      return !adding.isEmpty() || !removing.isEmpty();
    }

    /** Formats the replicas being added and removed for display. */
    public String moving() {
      return Stream.concat(
              adding.stream().map(id -> "+" + id), removing.stream().map(id -> "-" + id))
          .collect(Collectors.joining(" "));
    }

    public boolean isUnderReplicated() {
      return inSync.size() < replicas.size();
    }

    /**
     * Returns this partition without the given offline brokers as its leader or in-sync replicas.
     */
    public Partition without(Set<Integer> silent) {
      return new Partition(
          topic,
          index,
          leader.filter(id -> !silent.contains(id)),
          replicas,
          inSync.stream().filter(id -> !silent.contains(id)).toList(),
          adding,
          removing);
    }

    public List<Integer> outOfSync() {
      return replicas.stream().filter(id -> !inSync.contains(id)).toList();
    }
  }

  public static ClusterView read(Admin admin, boolean withInternal)
      throws ExecutionException, InterruptedException {
    DescribeClusterResult cluster =
        admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true));
    Collection<String> names =
        admin.listTopics(new ListTopicsOptions().listInternal(withInternal)).names().get();
    List<Partition> partitions =
        names.isEmpty() ? List.of() : partitions(admin, names, moving(admin, cluster));
    Map<Integer, Broker> brokers = new TreeMap<>();
    for (Partition partition : partitions) {
      partition
          .replicas()
          .forEach(id -> brokers.put(id, new Broker(id, "-", Optional.empty(), false)));
    }
    for (Node node : cluster.nodes().get()) {
      String address = node.host() + ":" + node.port();
      brokers.put(
          node.id(),
          new Broker(node.id(), address, Optional.ofNullable(node.rack()), !node.isFenced()));
    }
    return new ClusterView(
        Optional.ofNullable(cluster.clusterId().get()).orElse("-"),
        controller(cluster),
        List.copyOf(brokers.values()),
        partitions);
  }

  /** Returns the partitions of the given topics, sorted by topic and partition number. */
  public static List<Partition> partitions(Admin admin, Collection<String> topics)
      throws ExecutionException, InterruptedException {
    return topics.isEmpty() ? List.of() : partitions(admin, topics, movingIfAuthorized(admin));
  }

  private static List<Partition> partitions(
      Admin admin, Collection<String> topics, Map<TopicPartition, PartitionReassignment> moving)
      throws ExecutionException, InterruptedException {
    var partitions = new ArrayList<Partition>();
    for (TopicDescription topic : admin.describeTopics(topics).allTopicNames().get().values()) {
      topic
          .partitions()
          .forEach(p ->
              partitions.add(
                  new Partition(
                      topic.name(),
                      p.partition(),
                      p.leader() == null || p.leader().isEmpty()
                          ? Optional.empty()
                          : Optional.of(p.leader().id()),
                      ids(p.replicas()),
                      ids(p.isr()),
                      of(moving, topic.name(), p, PartitionReassignment::addingReplicas),
                      of(moving, topic.name(), p, PartitionReassignment::removingReplicas))));
    }
    partitions.sort(Comparator.comparing(Partition::topic).thenComparing(Partition::index));
    return List.copyOf(partitions);
  }

  /** Listing reassignments requires a cluster permission, which describing a topic does not. */
  private static Map<TopicPartition, PartitionReassignment> movingIfAuthorized(Admin admin)
      throws ExecutionException, InterruptedException {
    return OptionalDetails.mayDescribeCluster(admin)
        ? moving(admin, admin.describeCluster())
        : Map.of();
  }

  /**
   * Returns the ongoing reassignments. Only the controller tracks them, and without a controller no
   * reassignment makes progress.
   */
  private static Map<TopicPartition, PartitionReassignment> moving(
      Admin admin, DescribeClusterResult cluster) throws ExecutionException, InterruptedException {
    if (controller(cluster).isEmpty()) {
      return Map.of();
    }
    try {
      return admin
          .listPartitionReassignments(
              new ListPartitionReassignmentsOptions().timeoutMs(CONTROLLER_MS))
          .reassignments()
          .get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TimeoutException) {
        return Map.of();
      }
      throw e;
    }
  }

  private static Optional<Integer> controller(DescribeClusterResult cluster)
      throws ExecutionException, InterruptedException {
    Node controller = cluster.controller().get();
    return controller == null || controller.isEmpty()
        ? Optional.empty()
        : Optional.of(controller.id());
  }

  /**
   * Returns this view with the given brokers marked offline. Without a controller no broker is
   * fenced, so offline brokers would still be reported as live leaders.
   */
  public ClusterView without(Set<Integer> silent) {
    return new ClusterView(
        clusterId,
        controller.filter(id -> !silent.contains(id)),
        brokers.stream()
            .map(each ->
                new Broker(
                    each.id(),
                    each.address(),
                    each.rack(),
                    each.live() && !silent.contains(each.id())))
            .toList(),
        topics.stream().map(each -> each.without(silent)).toList());
  }

  private static List<Integer> of(
      Map<TopicPartition, PartitionReassignment> moving,
      String topic,
      TopicPartitionInfo partition,
      Function<PartitionReassignment, List<Integer>> what) {
    return Optional.ofNullable(moving.get(new TopicPartition(topic, partition.partition())))
        .map(what)
        .orElse(List.of());
  }

  private static List<Integer> ids(List<Node> nodes) {
    return nodes.stream().map(Node::id).toList();
  }

  public long leaderCount(int broker) {
    return topics.stream().filter(p -> p.leader().filter(id -> id == broker).isPresent()).count();
  }

  /** Returns the number of replicas on a broker, including leaders. */
  public long replicaCount(int broker) {
    return topics.stream().filter(p -> p.replicas().contains(broker)).count();
  }

  public List<Partition> withoutLeader() {
    return topics.stream().filter(p -> p.leader().isEmpty()).toList();
  }

  public Map<String, List<Partition>> byTopic() {
    return topics.stream()
        .collect(Collectors.groupingBy(Partition::topic, TreeMap::new, Collectors.toList()));
  }

  /**
   * Returns the view for JSON output.
   *
   * @param shown the topics to include
   */
  public Map<String, Object> asMap(Collection<String> shown) {
    return object(
        "clusterId",
        clusterId,
        "controller",
        controller,
        "brokers",
        IntStream.range(0, brokers.size()).mapToObj(i -> brokerMap(brokers.get(i))).toList(),
        "topics",
        byTopic().entrySet().stream()
            .filter(e -> shown.contains(e.getKey()))
            .map(e -> object("name", e.getKey(), "partitions", partitionMaps(e.getValue())))
            .toList());
  }

  private Map<String, Object> brokerMap(Broker broker) {
    return object(
        "id", broker.id(),
        "address", broker.address(),
        "rack", broker.rack(),
        "live", broker.live(),
        "leads", leaderCount(broker.id()),
        "copies", replicaCount(broker.id()));
  }

  public static List<Map<String, Object>> partitionMaps(List<Partition> partitions) {
    return partitions.stream()
        .map(p ->
            object(
                "partition",
                p.index(),
                "leader",
                p.leader(),
                "replicas",
                p.replicas(),
                "inSync",
                p.inSync(),
                "adding",
                p.adding(),
                "removing",
                p.removing()))
        .toList();
  }
}
