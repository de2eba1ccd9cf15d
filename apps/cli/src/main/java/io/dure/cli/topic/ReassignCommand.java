package io.dure.cli.topic;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.ReplicationFactorChange;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.PartitionStats;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.Topics;
import io.dure.cli.cluster.BrokerModes;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.Progress;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.ProposedChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * {@code dure topic reassign}: moves the replicas of one partition, or changes a topic's
 * replication factor, and waits for the result.
 */
@Command(
    name = "reassign",
    mixinStandardHelpOptions = true,
    description =
        "Move the replicas of a partition to other brokers, or change the replication factor.")
final class ReassignCommand implements Callable<Integer>, RequiredAccess.Known {
  private static final int RETRY_BACKOFF_MS = 50;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", description = "Topic name.")
  String name = "";

  @Option(names = "--partition", paramLabel = "N", description = "Partition to move.")
  Optional<Integer> index = Optional.empty();

  @Option(
      names = "--to",
      paramLabel = "BROKER",
      split = ",",
      description = "Comma-separated broker IDs, starting with the preferred leader.")
  List<Integer> brokers = List.of();

  @Option(
      names = {"-r", "--replicas"},
      paramLabel = "N",
      description = "New replication factor of all partitions.")
  Optional<Integer> factor = Optional.empty();

  @Option(names = "--no-wait", description = "Return without waiting for the move to complete.")
  boolean noWait;

  @Mixin Consequences consequences = new Consequences();

  @Override
  public RequiredAccess requiredAccess() {
    return new RequiredAccess(
        cluster, List.of("alter cluster", RequiredAccess.grant("describe topic", name)));
  }

  @Override
  public Integer call() throws Exception {
    if (index.isPresent() == brokers.isEmpty() || index.isPresent() == factor.isPresent()) {
      throw new ParameterException(
          Objects.requireNonNull(cluster.command).commandLine(),
          "specify either --partition N with --to BROKER,…, or --replicas N");
    }
    if (factor.orElse(1) < 1) {
      throw new CommandException("the replication factor must be at least 1");
    }
    try (Admin admin = cluster.connection().majorityAdmin()) {
      TopicDescription topic = Topics.describe(admin, name);
      Map<TopicPartition, List<Integer>> plan =
          factor.isPresent()
              ? plan(admin, factor.get())
              : Map.of(Topics.partitions(topic, index.stream().toList()).getFirst(), brokers);
      if (!consequences.review(cluster, resizing(topic, plan))) {
        return 0;
      }
      var request = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
      plan.forEach(
          (partition, to) -> request.put(partition, Optional.of(new NewPartitionReassignment(to))));
      if (!plan.isEmpty()) {
        admin.alterPartitionReassignments(request).all().get();
      }
      if (!noWait) {
        Progress.await(
            cluster.json() ? TerminalOutput.standardError() : TerminalOutput.standard(),
            () -> progress(admin, plan.keySet()));
        awaitAssignment(admin, plan);
      }
      Map<String, Object> json = object("name", name);
      String change;
      if (factor.isPresent()) {
        json.putAll(object("replicationFactor", factor, "changedPartitions", plan.size()));
        change =
            "%s of %s to replication factor %d"
                .formatted(Plural.count(plan.size(), "partition"), name, factor.get());
      } else {
        List<Integer> previous = replicas(topic, index.orElseThrow());
        json.putAll(object("partition", index, "previous", previous, "replicas", brokers));
        change = "%s-%d from %s to %s".formatted(name, index.orElseThrow(), previous, brokers);
      }
      json.put("complete", !noWait);
      cluster
          .format()
          .print(
              json,
              noWait
                  ? "reassigning %s; %s topic describe %s shows the progress"
                      .formatted(change, DURE, CommandWords.last(name))
                  : "reassigned " + change);
      return 0;
    }
  }

  /** A move that keeps the number of replicas has no lasting consequences. */
  private List<ProposedChange> resizing(
      TopicDescription topic, Map<TopicPartition, List<Integer>> plan) {
    var counts = new HashMap<Integer, Integer>();
    plan.forEach((partition, to) -> {
      if (to.size() != replicas(topic, partition.partition()).size()) {
        counts.put(partition.partition(), to.size());
      }
    });
    return counts.isEmpty() ? List.of() : List.of(new ProposedChange.ReassignTopic(name, counts));
  }

  /** Plans the partitions that have another number of replicas or are being moved. */
  private Map<TopicPartition, List<Integer>> plan(Admin admin, int wanted)
      throws ExecutionException, InterruptedException {
    ClusterView view = ClusterView.read(admin, true);
    BrokerModes modes = BrokerModes.read(admin, cluster.timeoutMs);
    var open = new TreeSet<Integer>();
    var racks = new HashMap<Integer, String>();
    var counts = new HashMap<Integer, Long>();
    for (ClusterView.Broker broker : view.brokers()) {
      if (broker.live() && modes.of(broker.id()).isEmpty()) {
        open.add(broker.id());
      }
      broker.rack().ifPresent(rack -> racks.put(broker.id(), rack));
      counts.put(broker.id(), view.replicaCount(broker.id()));
    }
    List<ClusterView.Partition> partitions = view.byTopic().getOrDefault(name, List.of());
    // A move in progress continues toward its target, unless that has another size.
    var current =
        partitions.stream()
            .map(it ->
                new ReplicationFactorChange.Partition(
                    it.replicas().stream().filter(id -> !it.removing().contains(id)).toList(),
                    it.inSync()))
            .toList();
    if (wanted > open.size() && current.stream().anyMatch(it -> it.replicas().size() < wanted)) {
      throw new CommandException(
          "replication factor %d requires %d brokers that are online and not drained, but only %s can receive replicas"
              .formatted(wanted, wanted, Plural.list("broker", open)));
    }
    List<List<Integer>> targets =
        new ReplicationFactorChange(open, racks, counts).plan(current, wanted);
    return partitions.stream()
        .filter(it -> it.isReassigning() || it.replicas().size() != wanted)
        .collect(
            Collectors.toMap(ClusterView.Partition::topicPartition, it -> targets.get(it.index())));
  }

  private Progress.Step progress(Admin admin, Set<TopicPartition> partitions)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, PartitionReassignment> moves =
        admin.listPartitionReassignments(partitions).reassignments().get();
    Set<Integer> adding =
        moves.values().stream()
            .flatMap(it -> it.addingReplicas().stream())
            .collect(Collectors.toSet());
    var sizes = PartitionStats.sizes(admin, adding, OptionalDetails.timeoutMs(cluster));
    long copiedBytes = 0;
    for (var move : moves.entrySet()) {
      for (int broker : move.getValue().addingReplicas()) {
        copiedBytes += sizes.getOrDefault(broker, Map.of()).getOrDefault(move.getKey(), 0L);
      }
    }
    Object moving =
        partitions.size() == 1
            ? partitions.iterator().next()
            : moves.size() + " of " + partitions.size() + " partitions";
    // The exact number changes even during a slow copy, which therefore does not appear stuck.
    return new Progress.Step(
        moves.size(), "moving %s: %d bytes copied".formatted(moving, copiedBytes));
  }

  /** Waits until the brokers report the new replicas, which they learn after the controller. */
  private void awaitAssignment(Admin admin, Map<TopicPartition, List<Integer>> plan)
      throws ExecutionException, InterruptedException {
    long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(cluster.timeoutMs);
    while (true) {
      TopicDescription topic = Topics.describe(admin, name);
      Optional<TopicPartition> other =
          plan.keySet().stream()
              .filter(it -> !replicas(topic, it.partition()).equals(plan.get(it)))
              .findAny();
      if (other.isEmpty()) {
        return;
      }
      if (System.nanoTime() - deadlineNs >= 0) {
        throw new CommandException(
            "the reassignment was cancelled or replaced by another one; the replicas of %s are %s. If a disk has filled up, %s audit names it"
                .formatted(other.get(), replicas(topic, other.get().partition()), DURE));
      }
      Thread.sleep(RETRY_BACKOFF_MS);
    }
  }

  private static List<Integer> replicas(TopicDescription topic, int partition) {
    return topic.partitions().get(partition).replicas().stream().map(Node::id).toList();
  }
}
