package io.dure.controller;

import io.dure.base.Assurance;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.config.Feature;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.format.MetadataCodec;
import io.dure.model.DiskReport;
import io.dure.model.LoadReport;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * A controller with brokers in three racks that respond to fences and report their in-sync
 * replicas. Broker n is in rack (n - 1) % 3. Reports the cost of every step.
 */
final class LargeCluster {
  /**
   * The cost of one step of the controller, or of applying its records to the committed image.
   *
   * @param cpuNs the thread's CPU time, including encoding or decoding the records
   */
  record Step(long cpuNs, int records, int fences) {}

  private static final int TICK_MS = 25;
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final ControllerSettings settings;
  private final Consumer<Step> observer;
  private final Map<NodeId, UUID> running = new TreeMap<>();
  private final ArrayDeque<ControllerEvent> inbox = new ArrayDeque<>();
  private final List<CommandResult> results = new ArrayList<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private Controller controller;
  private int controllerEpoch;
  private long nowMs = 1_000;
  private long ids;

  LargeCluster(ControllerSettings settings, List<Integer> brokers, Consumer<Step> observer) {
    this.settings = settings;
    this.observer = observer;
    takeOver(1);
    start(brokers);
    step(disks());
  }

  ClusterImage image() {
    return image;
  }

  Stream<PartitionImage> partitions() {
    return image.topics().stream().flatMap(topic -> topic.partitions().stream());
  }

  /** Returns whether the current process of a running broker leads the partition. */
  boolean isLed(PartitionImage partition) {
    return partition
        .leader()
        .filter(running::containsKey)
        .filter(node -> broker(node).incarnation().equals(partition.leaderIncarnation()))
        .isPresent();
  }

  private BrokerImage broker(NodeId node) {
    return image.broker(node).orElseThrow();
  }

  void takeOver(int node) {
    controller = new Controller(NodeId.of(node), settings, MemoryBudgets.ofHeap(Long.MAX_VALUE));
    step(
        new ControllerEvent.Activated(
            ++controllerEpoch, image, Set.of(NodeId.of(node)), new UUID(7, 7), nowMs));
  }

  /** Starts new processes, and lets the leaders report them as in sync. */
  void start(List<Integer> brokers) {
    for (int id : brokers) {
      UUID process = new UUID(id, ++ids);
      running.put(NodeId.of(id), process);
      inbox.add(new ControllerEvent.BrokerGone(NodeId.of(id)));
      inbox.add(
          new ControllerEvent.RegistrationRequested(
              NodeId.of(id),
              process,
              new Endpoint("127.0.0.1", 9092 + id),
              Optional.of("rack-" + (id - 1) % 3),
              Feature.supported(),
              false,
              false));
    }
    deliver();
    partitions().filter(it -> it.inSync().size() < it.members().size()).forEach(this::report);
    deliver();
  }

  void kill(List<Integer> brokers) {
    for (int id : brokers) {
      running.remove(NodeId.of(id));
      inbox.add(new ControllerEvent.BrokerGone(NodeId.of(id)));
    }
    deliver();
  }

  /** Requests a controlled shutdown until the broker leads no partition, and then stops it. */
  void shutDown(int id) {
    NodeId node = NodeId.of(id);
    runUntil(it -> {
      boolean leads = it.leader().filter(node::equals).isPresent();
      if (leads && inbox.isEmpty()) {
        inbox.add(new ControllerEvent.ShutdownRequested(node, broker(node).incarnation()));
      }
      return !leads;
    });
    kill(List.of(id));
  }

  CommandResult execute(Command command) {
    inbox.add(new ControllerEvent.CommandReceived(++ids, command, nowMs));
    deliver();
    return results.removeLast();
  }

  /** Creates topics with three replicas in one request, and returns their names. */
  List<String> create(int topics, int partitions) {
    List<Command.NewTopic> request = new ArrayList<>();
    for (int i = 0; i < topics; i++) {
      var id = new TopicId(new UUID(1, ++ids * 0x9E3779B97F4A7C15L));
      request.add(new Command.NewTopic(id, "topic-" + ids, partitions, 3, List.of(), Map.of()));
    }
    var created = (CommandResult.TopicsCreated) execute(new Command.CreateTopics(request, false));
    if (!created.topics().stream().allMatch(topic -> topic.result().isDone())) {
      throw new AssertionError("a topic was rejected: " + created.topics().getLast());
    }
    return request.stream().map(Command.NewTopic::name).toList();
  }

  void runForMs(long ms) {
    for (long endMs = nowMs + ms; nowMs < endMs; ) {
      nowMs += TICK_MS;
      running.forEach(
          (node, process) -> inbox.add(new ControllerEvent.BrokerContacted(node, process, nowMs)));
      inbox.add(disks());
      inbox.add(new ControllerEvent.Tick(nowMs));
      deliver();
    }
  }

  /** Runs until all partitions meet the condition. */
  void runUntil(Predicate<PartitionImage> condition) {
    for (int seconds = 0; !partitions().allMatch(condition); seconds++) {
      if (seconds == 600) {
        throw new AssertionError(
            "not reached by " + partitions().filter(condition.negate()).findFirst());
      }
      runForMs(1_000);
    }
  }

  private void deliver() {
    while (!inbox.isEmpty() || controller.hasBacklog()) {
      for (int left = inbox.size(); left > 0; left--) {
        step(inbox.remove());
      }
      if (controller.hasBacklog()) {
        step(new ControllerEvent.Resumed());
      }
    }
  }

  private void step(ControllerEvent event) {
    long startNs = THREADS.getCurrentThreadCpuTime();
    List<ControllerEffect> effects = controller.step(event);
    List<byte[]> encoded = new ArrayList<>();
    int fences = 0;
    for (ControllerEffect effect : effects) {
      if (effect instanceof ControllerEffect.Append append) {
        append.records().forEach(record -> encoded.add(MetadataCodec.encode(record)));
      } else if (effect instanceof ControllerEffect.SendFence fence) {
        fences += fence.fences().size();
      }
    }
    observer.accept(new Step(THREADS.getCurrentThreadCpuTime() - startNs, encoded.size(), fences));
    if (!encoded.isEmpty()) {
      commit(encoded).forEach(this::report);
    }
    for (ControllerEffect effect : effects) {
      if (effect instanceof ControllerEffect.Reply reply) {
        results.add(reply.commandResult());
      } else if (effect instanceof ControllerEffect.Compute compute) {
        inbox.add(compute.work().get());
      } else if (effect instanceof ControllerEffect.SendFence fence
          && running.containsKey(fence.to())) {
        respond(fence);
      }
    }
  }

  /** Applies records, which takes a step of its own, and returns the partitions they change. */
  private List<PartitionImage> commit(List<byte[]> encoded) {
    long startNs = THREADS.getCurrentThreadCpuTime();
    ClusterImage before = image;
    List<MetadataRecord> records =
        encoded.stream().map(it -> MetadataCodec.decode(ByteBuffer.wrap(it))).toList();
    image = before.apply(records, before.endOffset() + records.size());
    List<PartitionImage> changed = image.changedSince(before).changedPartitions();
    observer.accept(new Step(THREADS.getCurrentThreadCpuTime() - startNs, records.size(), 0));
    return changed;
  }

  /** Lets the leader report that its epoch is open and that all running members are in sync. */
  private void report(PartitionImage partition) {
    if (!isLed(partition)) {
      return;
    }
    NodeId leader = partition.leader().orElseThrow();
    Set<NodeId> inSync =
        partition.members().stream().filter(running::containsKey).collect(Collectors.toSet());
    if (!inSync.equals(partition.inSync())) {
      inbox.add(
          new ControllerEvent.InSyncReported(leader, partition.id(), partition.epoch(), inSync));
    }
    if (!partition.earlier().isEmpty()) {
      inbox.add(new ControllerEvent.OpenedReported(leader, partition.id(), partition.epoch()));
    }
  }

  /** Responds as a broker whose replicas have joined their epochs and have equal logs. */
  private void respond(ControllerEffect.SendFence fence) {
    List<ControllerEvent.FenceResponse> responses = new ArrayList<>();
    for (ControllerEffect.PartitionFence each : fence.fences()) {
      int joined = image.partition(each.partition()).map(PartitionImage::epoch).orElse(0);
      responses.add(
          new ControllerEvent.FenceResponse(
              each.partition(), each.epoch(), joined, 0, 10, Assurance.INTACT));
    }
    inbox.add(
        new ControllerEvent.FenceResponsesReceived(
            fence.to(),
            fence.controllerEpoch(),
            broker(fence.to()).incarnation(),
            image.endOffset(),
            responses));
  }

  private ControllerEvent disks() {
    return new ControllerEvent.DisksReported(
        Set.of(),
        running.keySet().stream()
            .collect(
                Collectors.toMap(
                    it -> it, it -> new DiskReport(it.value(), 1L << 40, 1L << 39, 1L << 30))));
  }

  /** Lets the leaders report their partitions, in messages of the largest size. */
  void reportLoads() {
    partitions()
        .collect(Collectors.groupingBy(it -> it.leader().orElseThrow()))
        .forEach((leader, led) ->
            led.stream()
                .map(it -> new LoadReport(it.id(), 1 << 20, 1_000, 3_000, 300_000, true, 0))
                .gather(Gatherers.windowFixed(500))
                .forEach(loads -> inbox.add(new ControllerEvent.LoadsReported(leader, loads))));
    deliver();
  }
}
