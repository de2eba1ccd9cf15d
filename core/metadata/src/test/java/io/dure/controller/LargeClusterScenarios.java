package io.dure.controller;

import io.dure.base.NodeId;
import io.dure.controller.api.Command;
import io.dure.controller.api.ControllerSettings;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Takes a {@link LargeCluster} through the events that affect many partitions. */
final class LargeClusterScenarios {
  /** The largest costs of the steps of one scenario, and the total CPU time. */
  record Costs(long longestNs, long totalNs, int records, int fences) {
    static Costs of(LargeCluster.Step step) {
      return new Costs(step.cpuNs(), step.cpuNs(), step.records(), step.fences());
    }

    Costs plus(Costs other) {
      return new Costs(
          Math.max(longestNs, other.longestNs),
          totalNs + other.totalNs,
          Math.max(records, other.records),
          Math.max(fences, other.fences));
    }
  }

  static final String LARGEST_TOPIC = "Create the largest topic";

  private final Map<String, Costs> costs = new LinkedHashMap<>();
  private final List<Integer> all;
  private final LargeCluster cluster;
  private String scenario = "Register brokers and create topics";

  private LargeClusterScenarios(ControllerSettings settings, int brokers) {
    all = IntStream.rangeClosed(1, brokers).boxed().toList();
    cluster =
        new LargeCluster(settings, all, step -> costs.merge(scenario, Costs.of(step), Costs::plus));
  }

  /**
   * Runs all scenarios in turn, and fails unless each reaches its goal.
   *
   * @param request the number of partitions in the largest request
   */
  static Map<String, Costs> run(
      ControllerSettings settings, int brokers, int partitions, int perTopic, int request) {
    var scenarios = new LargeClusterScenarios(settings, brokers);
    scenarios.topics(partitions, perTopic, request);
    scenarios.failures();
    scenarios.operations(request);
    return scenarios.costs;
  }

  private void topics(int partitions, int perTopic, int request) {
    while (cluster.image().partitionCount() + perTopic <= partitions - request) {
      cluster.create(1, perTopic);
    }
    scenario = "Create the most topics in one request";
    List<String> many = cluster.create(request, 1);
    scenario = "Delete and erase topics";
    erase(many);
    scenario = LARGEST_TOPIC;
    List<String> largest = cluster.create(1, request);
    scenario = "Delete and erase topics";
    erase(largest);
    scenario = "Register brokers and create topics";
    while (cluster.image().partitionCount() + perTopic <= partitions) {
      cluster.create(1, perTopic);
    }
    scenario = "Report and describe loads";
    cluster.reportLoads();
    cluster.execute(new Command.DescribeBalance());
    scenario = "Idle";
    cluster.runForMs(12_000);
  }

  private void erase(List<String> names) {
    cluster.execute(
        new Command.DeleteTopics(
            names.stream().<Command.TopicRef>map(Command.TopicRef.ByName::new).toList()));
    cluster.execute(
        new Command.PurgeTopics(
            cluster.image().deletedTopics().stream()
                .map(topic -> new Command.Deletion(topic.id(), topic.deletedMs().orElseThrow()))
                .toList(),
            Optional.empty()));
  }

  private void failures() {
    scenario = "A broker fails";
    fail(List.of(2));
    scenario = "It returns, and leads again";
    cluster.start(List.of(2));
    cluster.runUntil(this::hasPreferredLeader);

    List<Integer> rack = all.stream().filter(id -> id % 3 == 2).toList();
    scenario = "A rack fails";
    fail(rack);
    scenario = "It returns, and preferred leaders are requested";
    cluster.start(rack);
    cluster.runForMs(4_000);
    electPreferredLeaders();

    scenario = "A new controller takes over";
    cluster.takeOver(3);
    cluster.runForMs(4_000);

    scenario = "All brokers restart";
    cluster.takeOver(1);
    cluster.start(all);
    cluster.runUntil(cluster::isLed);
    cluster.runForMs(4_000);
    electPreferredLeaders();
  }

  private void fail(List<Integer> brokers) {
    cluster.kill(brokers);
    cluster.runUntil(cluster::isLed);
    cluster.runForMs(6_000);
  }

  private void electPreferredLeaders() {
    cluster.execute(new Command.ElectLeaders(false, Optional.empty()));
    cluster.runUntil(this::hasPreferredLeader);
  }

  private boolean hasPreferredLeader(PartitionImage partition) {
    return cluster.isLed(partition)
        && partition.leader().orElseThrow().equals(partition.firstReplica());
  }

  private void operations(int request) {
    scenario = "Controlled shutdown";
    cluster.shutDown(5);
    cluster.start(List.of(5));

    scenario = "Drain a broker";
    set("brokers.drained", "6");
    cluster.runUntil(Predicate.not(it -> it.leader().equals(Optional.of(NodeId.of(6)))));
    set("brokers.drained", "");

    scenario = "Reassign partitions in one request";
    List<Command.Reassignment> moves = new ArrayList<>();
    cluster
        .partitions()
        .limit(request)
        .forEach(it ->
            moves.add(
                new Command.Reassignment(
                    cluster.image().topic(it.id().topic()).orElseThrow().name(),
                    it.id().index(),
                    Optional.of(it.replicas().reversed()))));
    cluster.execute(new Command.AlterReassignments(moves, false));
    cluster.runUntil(it -> !it.manuallyAssigned() || !it.isChanging());

    scenario = "Raise min.insync.replicas for the cluster";
    set("min.insync.replicas", "3");
    cluster.runUntil(it -> it.commitQuorum() == 3);
  }

  private void set(String key, String value) {
    var change = new Command.ConfigChange(key, Command.Change.SET, value);
    var target = new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS);
    cluster.execute(
        new Command.AlterConfigs(
            List.of(new Command.Alteration(target, false, List.of(change))), false));
  }
}
