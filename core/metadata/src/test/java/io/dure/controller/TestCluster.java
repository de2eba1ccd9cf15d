package io.dure.controller;

import io.dure.base.Assurance;
import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.Feature;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A controller with a metadata log that commits every record immediately, and the controller's view
 * of the brokers.
 */
public final class TestCluster {
  public static final UUID CLUSTER_ID = new UUID(7, 7);

  public final List<MetadataRecord> log = new ArrayList<>();
  public final List<String> audited = new ArrayList<>();
  public final List<ControllerEffect.SendFence> fences = new ArrayList<>();
  public final List<ControllerEffect.BrokerSilent> silences = new ArrayList<>();
  public final List<ControllerEffect> waitReports = new ArrayList<>();
  public final List<ControllerEffect.RegistrationRejected> rejections = new ArrayList<>();
  public final List<Integer> batchSizes = new ArrayList<>();
  public final Map<Long, CommandResult> responses = new LinkedHashMap<>();
  public final Map<NodeId, UUID> processes = new LinkedHashMap<>();
  public ClusterImage image = ClusterImage.EMPTY;
  public Controller controller;

  /** The memory budget for controllers that are activated later. */
  public MemoryBudgets budget = MemoryBudgets.ofHeap(Long.MAX_VALUE);

  /** Receives the computations that the controller requests. By default they complete at once. */
  public Consumer<ControllerEffect.Compute> planner = compute -> step(compute.work().get());

  public int controllerEpoch;
  public long nowMs = 1_000;
  private final Map<Integer, String> racks = new LinkedHashMap<>();
  private Set<NodeId> voters;
  private final ControllerSettings settings;
  private long commands;
  private long ids;

  private TestCluster(Set<NodeId> voters, ControllerSettings settings) {
    this.voters = voters;
    this.settings = settings;
    takeOver(1);
  }

  /**
   * Creates a cluster with brokers 1 to {@code brokers}, all registered. The controller runs on
   * broker 1.
   */
  public static TestCluster of(int brokers) {
    return of(brokers, ControllerSettings.DEFAULTS);
  }

  public static TestCluster of(int brokers, ControllerSettings settings) {
    TestCluster cluster = new TestCluster(Set.of(node(1)), settings);
    for (int i = 1; i <= brokers; i++) {
      cluster.register(i);
    }
    return cluster;
  }

  /** Creates a cluster whose initial voters have not registered yet. */
  public static TestCluster ofFounders(Integer... nodes) {
    return new TestCluster(Set.copyOf(nodes(nodes)), ControllerSettings.DEFAULTS);
  }

  /** Activates a new controller on {@code node}, from the committed image. */
  public void takeOver(int node) {
    controllerEpoch++;
    controller = new Controller(node(node), settings, budget);
    fences.clear();
    step(new ControllerEvent.Activated(controllerEpoch, image, voters, CLUSTER_ID, nowMs));
  }

  /** Appends a configuration record to the log and activates a new controller, which loads it. */
  public void configure(MetadataRecord record) {
    log.add(record);
    image = image.apply(List.of(record), log.size());
    takeOver(1);
  }

  /** Processes the event and all work that it causes. */
  public void step(ControllerEvent event) {
    stepOnce(event);
    while (controller.hasBacklog()) {
      stepOnce(new ControllerEvent.Resumed());
    }
  }

  /** Processes the event, and may leave a backlog. */
  public void stepOnce(ControllerEvent event) {
    List<ControllerEffect.Compute> computations = new ArrayList<>();
    for (ControllerEffect effect : controller.step(event)) {
      switch (effect) {
        case ControllerEffect.Append append -> {
          if (append.baseOffset() != log.size()) {
            throw new AssertionError(
                "append at " + append.baseOffset() + ", log ends at " + log.size());
          }
          log.addAll(append.records());
          batchSizes.add(append.records().size());
          image = image.apply(append.records(), log.size());
        }
        case ControllerEffect.Reply reply -> responses.put(reply.id(), reply.commandResult());
        case ControllerEffect.Audit audit ->
            audit.changes().forEach(it -> audited.add(audit.cause() + ": " + it));
        case ControllerEffect.SendFence fence -> fences.add(fence);
        case ControllerEffect.Compute compute -> computations.add(compute);
        case ControllerEffect.RegistrationRejected rejected -> rejections.add(rejected);
        case ControllerEffect.BrokerSilent silent -> silences.add(silent);
        case ControllerEffect.WaitsForReplicas _, ControllerEffect.WaitExpired _ ->
            waitReports.add(effect);
      }
    }
    computations.forEach(each -> planner.accept(each));
  }

  /** Registers a new process of the node. */
  public void register(int node) {
    UUID process = new UUID(node, ++ids);
    registerAs(node, process);
    processes.put(node(node), process);
  }

  /** Registers a new process of the node, which remains in this rack from now on. */
  public void register(int node, String rack) {
    racks.put(node, rack);
    register(node);
  }

  public void registerAs(int node, UUID process) {
    registerAs(node, process, Feature.supported());
  }

  public void registerAs(int node, UUID process, List<FeatureRange> features) {
    registerAs(node, process, features, Optional.ofNullable(racks.get(node)));
  }

  private void registerAs(
      int node, UUID process, List<FeatureRange> features, Optional<String> rack) {
    step(
        new ControllerEvent.RegistrationRequested(
            node(node),
            process,
            new Endpoint("127.0.0.1", 9092 + node),
            rack,
            features,
            false,
            false));
  }

  /** Returns the features of an earlier release that does not support {@code feature}. */
  public static List<FeatureRange> featuresWithout(String feature) {
    return Feature.supported().stream().filter(each -> !each.feature().equals(feature)).toList();
  }

  public void heartbeat(int... nodes) {
    for (int node : nodes) {
      step(new ControllerEvent.BrokerContacted(node(node), processes.get(node(node)), nowMs));
    }
  }

  public void disconnect(int node) {
    step(new ControllerEvent.BrokerGone(node(node)));
  }

  /**
   * Advances the time in steps of 50 ms, while the brokers in {@code live} keep sending heartbeats.
   */
  public void advanceTime(long ms, int... live) {
    for (long until = nowMs + ms; nowMs < until; ) {
      nowMs += 50;
      heartbeat(live);
      step(new ControllerEvent.Tick(nowMs));
    }
  }

  public CommandResult execute(Command command) {
    long id = ++commands;
    step(new ControllerEvent.CommandReceived(id, command, nowMs));
    return Optional.ofNullable(responses.get(id))
        .orElseThrow(() -> new AssertionError("no response"));
  }

  public CommandResult.TopicCreation create(Command.NewTopic topic) {
    CommandResult.TopicsCreated created =
        (CommandResult.TopicsCreated) execute(new Command.CreateTopics(List.of(topic), false));
    return created.topics().getFirst();
  }

  public CommandResult.TopicCreation create(String name, int partitions, int replicationFactor) {
    return create(
        new Command.NewTopic(freshId(), name, partitions, replicationFactor, List.of(), Map.of()));
  }

  /** Sets a cluster-wide setting. */
  public CommandResult.Result setForAllBrokers(String key, String value) {
    var alteration =
        new Command.Alteration(
            new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS),
            false,
            List.of(new Command.ConfigChange(key, Command.Change.SET, value)));
    return ((CommandResult.ConfigsAltered)
            execute(new Command.AlterConfigs(List.of(alteration), false)))
        .resources()
        .getFirst();
  }

  public void purgeDeletedTopics() {
    execute(
        new Command.PurgeTopics(
            image.deletedTopics().stream()
                .map(topic -> new Command.Deletion(topic.id(), topic.deletedMs().orElseThrow()))
                .toList(),
            Optional.empty()));
  }

  public TopicId freshId() {
    return new TopicId(new UUID(0x1234, ++ids));
  }

  public TopicImage topic(String name) {
    return image.topic(name).orElseThrow(() -> new AssertionError("no topic " + name));
  }

  public PartitionImage partition(String topic, int index) {
    return topic(topic).partitions().get(index);
  }

  public Incarnation incarnation(int node) {
    return image.broker(node(node)).orElseThrow().incarnation();
  }

  /**
   * Returns the epoch of the last fence request sent to the broker for the partition, or empty if
   * none was sent.
   */
  public Optional<Integer> fenceSentTo(int node, PartitionId partition) {
    Optional<Integer> epoch = Optional.empty();
    for (ControllerEffect.SendFence fence : fences) {
      if (fence.to().equals(node(node))) {
        for (ControllerEffect.PartitionFence of : fence.fences()) {
          if (of.partition().equals(partition)) {
            epoch = Optional.of(of.epoch());
          }
        }
      }
    }
    return epoch;
  }

  public void respondToFence(
      int node, PartitionId partition, int epoch, int joinedEpoch, long end) {
    respondToFence(node, incarnation(node), partition, epoch, joinedEpoch, end);
  }

  /**
   * Responds to all pending fence requests, with one message per request. All brokers report the
   * same log.
   */
  public void respondToAllFences() {
    List<ControllerEffect.SendFence> requests = List.copyOf(fences);
    fences.clear();
    for (ControllerEffect.SendFence fence : requests) {
      respondToFences(
          fence.to().value(),
          fence.fences().stream()
              .map(of ->
                  new ControllerEvent.FenceResponse(
                      of.partition(), of.epoch(), 0, 0, 10, Assurance.INTACT))
              .toArray(ControllerEvent.FenceResponse[]::new));
    }
  }

  /** Sends all fence responses in one message. */
  public void respondToFences(int node, ControllerEvent.FenceResponse... responses) {
    step(
        new ControllerEvent.FenceResponsesReceived(
            node(node), controllerEpoch, incarnation(node), Long.MAX_VALUE, List.of(responses)));
  }

  /**
   * Responds to a fence request as a node that has applied the metadata up to {@code imageEnd}
   * (exclusive).
   */
  public void respondToFence(
      int node, PartitionId partition, int epoch, int joinedEpoch, long end, long imageEnd) {
    respondToFence(node, incarnation(node), partition, epoch, joinedEpoch, end, imageEnd);
  }

  public void respondToFence(
      int node,
      Incarnation incarnation,
      PartitionId partition,
      int epoch,
      int joinedEpoch,
      long end) {
    respondToFence(node, incarnation, partition, epoch, joinedEpoch, end, Long.MAX_VALUE);
  }

  private void respondToFence(
      int node,
      Incarnation incarnation,
      PartitionId partition,
      int epoch,
      int joinedEpoch,
      long end,
      long imageEnd) {
    step(
        new ControllerEvent.FenceResponsesReceived(
            node(node),
            controllerEpoch,
            incarnation,
            imageEnd,
            List.of(
                new ControllerEvent.FenceResponse(
                    partition, epoch, joinedEpoch, 0, end, Assurance.INTACT))));
  }

  public void reportInSync(String topic, int index, Integer... nodes) {
    PartitionImage partition = partition(topic, index);
    step(
        new ControllerEvent.InSyncReported(
            partition.leader().orElseThrow(),
            partition.id(),
            partition.epoch(),
            Set.copyOf(nodes(nodes))));
  }

  public static NodeId node(int value) {
    return new NodeId(value);
  }

  public static List<NodeId> nodes(Integer... values) {
    return List.of(values).stream().map(NodeId::new).toList();
  }
}
