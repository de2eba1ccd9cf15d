package io.dure.controller.state;

import io.dure.base.Check;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.TopicKeys;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.NodeRoles;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.ShareTopics;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.metadata.VotingSet;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * State that the parts of an active controller share: the image with everything appended so far,
 * the time, and the effects of the current step. The image changes only here, and only by metadata
 * records.
 */
public final class ControllerContext {
  /**
   * The maximum number of partitions in one fence message; each takes about 30 bytes on the wire.
   */
  private static final int MAX_FENCES_PER_MESSAGE = 10_000;

  private final NodeId self;
  private final int controllerEpoch;
  private final ControllerSettings settings;
  private final MetadataAdmission admission;
  private final BrokerLoads loads = new BrokerLoads();
  private final PlacementFacts placement = new PlacementFacts(this::image);
  private final LeaderCounts leaders = new LeaderCounts();
  private final ChangeFeed changes = new ChangeFeed();
  private final RemovedReplicas removedReplicas;
  private final Backlog backlog;
  private final Map<String, String> namesByCanonical = new HashMap<>();
  private final Map<NodeId, Incarnation> stopping = new HashMap<>();
  private Set<NodeId> fullDisks = Set.of();
  private Consumer<List<PartitionId>> onCreated = _ -> {};
  private Optional<String> cause = Optional.empty();
  private ClusterImage image;
  private long nowMs;
  private long roundTripMs;

  private List<ControllerEffect> effects = new ArrayList<>();
  private List<MetadataRecord> pending = new ArrayList<>();
  private final Map<NodeId, List<ControllerEffect.PartitionFence>> fences = new LinkedHashMap<>();

  public ControllerContext(
      NodeId self,
      ControllerEvent.Activated activated,
      ControllerSettings settings,
      MetadataAdmission admission) {
    this.admission = admission;
    admission.reset(activated.image());
    this.self = self;
    this.settings = settings;
    controllerEpoch = activated.controllerEpoch();
    image = activated.image();
    removedReplicas = new RemovedReplicas(loads, image.endOffset());
    nowMs = activated.nowMs();
    backlog = new Backlog(settings.workPerStep(), this::flush);
  }

  /** Returns the job that indexes the image. It must complete before the context is used. */
  public Job load() {
    return new PartitionScan(
        this,
        (topic, partition) -> {
          backlog.spend(Work.LOOKUP);
          loads.add(partition);
          leaders.add(partition);
          if (partition.id().index() == 0 && !topic.isDeleted()) {
            namesByCanonical.put(TopicNames.canonical(topic.name()), topic.name());
          }
        });
  }

  /** Sets the listener for the new partitions of each appended batch. */
  public void onPartitionsCreated(Consumer<List<PartitionId>> listener) {
    onCreated = listener;
  }

  public Backlog backlog() {
    return backlog;
  }

  public NodeId self() {
    return self;
  }

  public int controllerEpoch() {
    return controllerEpoch;
  }

  public ControllerSettings settings() {
    return settings;
  }

  public ClusterImage image() {
    return image;
  }

  public BrokerLoads loads() {
    return loads;
  }

  public PlacementFacts placement() {
    return placement;
  }

  public long nowMs() {
    return nowMs;
  }

  public void setRoundTripMs(long ms) {
    roundTripMs = ms;
  }

  /**
   * Returns a timeout for responses from brokers: {@code localMs}, but at least two round trips.
   */
  public long responseTimeoutMs(long localMs) {
    return Math.max(localMs, 2 * roundTripMs);
  }

  public void advanceTo(long laterMs) {
    nowMs = Math.max(nowMs, laterMs);
  }

  /**
   * Returns the incarnation of a registration that is appended next, as the first record of its
   * batch. The incarnation is the offset of that record.
   */
  public Incarnation nextIncarnation() {
    Check.that(
        pending.isEmpty(),
        "cannot register a broker while %d records are waiting to be appended",
        pending.size(),
        0);
    return new Incarnation(image.endOffset());
  }

  /** Returns whether the node is a voter of the metadata quorum. */
  public boolean isVoter(NodeId node) {
    return image.voters().contains(node);
  }

  /**
   * Marks a process as shutting down, so that it is no longer chosen as a leader. A later process
   * of the same node has a different incarnation.
   */
  public void markStopping(NodeId node, Incarnation incarnation) {
    stopping.put(node, incarnation);
    changes.onClusterChanged();
  }

  /** Sets the brokers that reject produce requests because their disks are nearly full. */
  public void setFullDisks(Set<NodeId> nodes) {
    if (!nodes.equals(fullDisks)) {
      fullDisks = nodes;
      changes.onClusterChanged();
    }
  }

  public boolean hasFullDisk(NodeId node) {
    return fullDisks.contains(node);
  }

  /** Returns the changes of the image, and of the brokers that {@link #canLead}. */
  public ChangeFeed changes() {
    return changes;
  }

  public boolean isStopping(NodeId node) {
    return Optional.ofNullable(stopping.get(node))
        .flatMap(incarnation ->
            image.broker(node).filter(broker -> broker.incarnation().equals(incarnation)))
        .isPresent();
  }

  /**
   * Returns whether the broker may be preferred as a leader: it is neither drained nor shutting
   * down. If no other replica can lead, the broker is elected regardless.
   */
  public boolean mayLead(NodeId node) {
    return !image.isDrained(node) && !isStopping(node) && !NodeRoles.isControllerOnly(image, node);
  }

  /** Returns whether the broker is live, {@link #mayLead} and has disk space. */
  public boolean canLead(NodeId node) {
    return image.isLive(node) && mayLead(node) && !hasFullDisk(node);
  }

  /**
   * Sorts the brokers: those that {@link #canLead} first, then those that are not shutting down,
   * then by leader rank, then by ascending number of partitions led. The sort is stable.
   */
  public List<NodeId> byLeadership(Collection<NodeId> nodes) {
    return nodes.stream()
        .sorted(
            Comparator.comparing((NodeId node) -> !canLead(node))
                .thenComparing(this::isStopping)
                .thenComparingInt(image::leaderRank)
                .thenComparingInt(leaders::of))
        .toList();
  }

  /** Returns {@link ClusterImage#preferredLeader}, and charges the backlog for its lookups. */
  public NodeId preferredLeader(PartitionImage partition) {
    backlog.spend(
        Work.ITEM, image.configs().leaderRacks().isEmpty() ? 0 : partition.replicas().size());
    return image.preferredLeader(partition.replicas());
  }

  /** Returns the balancer's settings, including dynamic overrides. */
  public BalanceSettings balanceSettings() {
    return settings.balance().with(image.configs().ofAllBrokers());
  }

  /** Returns every broker on which replicas may be placed, live or offline, sorted by ID. */
  public List<NodeId> knownBrokers() {
    return NodeRoles.replicaHosts(image);
  }

  /**
   * Returns the voting set of these replicas in a topic with these overrides. The commit quorum is
   * a majority, or {@code min.insync.replicas} if that is larger, but never more than the number of
   * replicas.
   */
  public VotingSet votingSet(Map<String, String> topicConfigs, List<NodeId> replicas) {
    return votingSet(minInSync(topicConfigs), replicas);
  }

  public static VotingSet votingSet(int minInSync, List<NodeId> replicas) {
    return new VotingSet(replicas, VotingSet.quorumOf(replicas.size(), minInSync));
  }

  public int minInSync(Map<String, String> topicConfigs) {
    return effectiveSettings(topicConfigs).get(TopicKeys.MIN_INSYNC_REPLICAS);
  }

  /** Returns the effective settings of a topic with these overrides. */
  public TopicSettings effectiveSettings(Map<String, String> topicConfigs) {
    return TopicSettings.effective(topicConfigs, image, self, settings.staticDefaults());
  }

  /** Returns the requirements of share groups for topics, in the current image. */
  public ShareTopics shareTopics() {
    Map<String, String> startup = new HashMap<>(settings.staticDefaults());
    startup.putAll(settings.groups().share());
    return new ShareTopics(image, startup);
  }

  /** Returns the rejection if there is not enough memory for the records of a client's request. */
  public Optional<CommandResult.Result> memoryRejection(
      MemoryBudget.Growth growth, List<MetadataRecord> records) {
    return admission.rejection(image, loads, growth, records);
  }

  /**
   * Returns the first deleted topics, in the given order, without which the records of new topics
   * or partitions fit. Empty if they already fit, or would not fit without any deleted topic
   * either.
   */
  public List<TopicImage> deletedTopicsToErase(
      List<MetadataRecord> records, Comparator<TopicImage> order) {
    return admission.deletedTopicsToErase(image, loads, settings.maxPartitions(), records, order);
  }

  /**
   * Returns why {@link #append} would reject the records; empty if it would accept them. A command
   * needs this only to validate, or to reject one of several resources.
   */
  public Optional<CommandResult.Result> levelRejection(List<MetadataRecord> records) {
    return records.stream()
        .flatMap(record -> record.requiredLevel().rejection(image).stream())
        .findFirst()
        .map(text -> CommandResult.Result.rejected(WireError.INVALID_CONFIG, text));
  }

  /**
   * Appends the records as one atomic batch and applies them to the image.
   *
   * @throws UnsupportedLevelException if the cluster lacks a level that a record requires
   */
  public void append(List<MetadataRecord> records) {
    flush();
    backlog.spend(Work.RECORD, records.size());
    write(records);
  }

  /**
   * Adds a record to the next batch, which {@link #flush} appends, at the latest when the step
   * ends. Until then the image does not contain it.
   */
  public void enqueue(MetadataRecord record) {
    backlog.spend(Work.RECORD);
    pending.add(record);
    leaders.on(record);
    if (pending.size() >= settings.maxRecordsPerBatch()) {
      flush();
    }
  }

  public void flush() {
    if (!pending.isEmpty()) {
      List<MetadataRecord> batch = pending;
      pending = new ArrayList<>();
      write(batch);
    }
  }

  private void write(List<MetadataRecord> records) {
    if (records.isEmpty()) {
      return;
    }
    Optional<CommandResult.Result> rejection = levelRejection(records);
    if (rejection.isPresent()) {
      throw new UnsupportedLevelException(rejection.get());
    }
    backlog.spend(Work.BATCH);
    long baseOffset = image.endOffset();
    ClusterImage before = image;
    admission.onAppend(before, records);
    image = before.apply(records, baseOffset + records.size());
    List<PartitionId> created = new ArrayList<>(0);
    for (MetadataRecord record : records) {
      index(record, before);
      changes.onApplied(record);
      if (record instanceof MetadataRecord.PartitionCreated r) {
        created.add(r.partition());
      }
    }
    if (!created.isEmpty()) {
      onCreated.accept(created);
    }
    removedReplicas.changed(records, before, image);
    effects.add(new ControllerEffect.Append(baseOffset, records));
    cause.ifPresent(it -> OwnChanges.describe(it, records, before, image, effects::add));
  }

  /** Runs a decision that no client has requested directly, and audits its changes. */
  public void because(String newCause, Runnable decision) {
    because(
        newCause,
        () -> {
          decision.run();
          return true;
        });
  }

  /** Like {@link #because(String, Runnable)}, and returns the result of the decision. */
  public <T> T because(String newCause, Supplier<T> decision) {
    Optional<String> outer = cause;
    flush();
    cause = Optional.of(newCause);
    try {
      T result = decision.get();
      flush();
      return result;
    } finally {
      cause = outer;
    }
  }

  /**
   * Returns the offset (exclusive) up to which {@code node} must have seen the metadata for its
   * responses about the partition to be valid.
   */
  public long memberSince(PartitionId partition, NodeId node) {
    return removedReplicas.since(partition, node);
  }

  private void index(MetadataRecord record, ClusterImage before) {
    leaders.on(record);
    if (record instanceof MetadataRecord.PartitionCreated created) {
      loads.add(created.replicas());
    } else if (record instanceof MetadataRecord.TopicCreated created) {
      namesByCanonical.put(TopicNames.canonical(created.name()), created.name());
    } else if (record instanceof MetadataRecord.TopicDeleted deleted) {
      before
          .topic(deleted.topic())
          .ifPresent(topic -> {
            backlog.spend(Work.LOOKUP, topic.partitions().size());
            topic.partitions().forEach(loads::remove);
            topic.partitions().forEach(each -> leaders.remove(each.id()));
            releaseName(topic);
          });
    } else if (record instanceof MetadataRecord.TopicRetained retained) {
      before.topic(retained.topic()).ifPresent(this::releaseName);
    } else if (record instanceof MetadataRecord.TopicRestored restored) {
      namesByCanonical.put(TopicNames.canonical(restored.name()), restored.name());
    }
  }

  /** The name of a deleted topic was released earlier, and may belong to another topic by now. */
  private void releaseName(TopicImage topic) {
    if (!topic.isDeleted()) {
      namesByCanonical.remove(TopicNames.canonical(topic.name()));
    }
  }

  /** Returns the topic, if any, whose name differs from {@code name} at most in '.' and '_'. */
  Optional<String> similarTopic(String name) {
    return Optional.ofNullable(namesByCanonical.get(TopicNames.canonical(name)));
  }

  public void reply(long id, CommandResult commandResult) {
    flush();
    effects.add(new ControllerEffect.Reply(id, commandResult));
  }

  public void emit(ControllerEffect effect) {
    effects.add(effect);
  }

  /**
   * Runs {@code work} off the event loop, and passes its result to {@code then} in a later step,
   * unless this controller is deposed first. The work must read only immutable values, and {@code
   * then} must allow for changes since. A caller waits for one result before it requests the next.
   */
  public <T> void compute(Supplier<T> work, Consumer<T> then) {
    emit(
        new ControllerEffect.Compute(() -> {
          T result = work.get();
          return new ControllerEvent.Computed(controllerEpoch, () -> then.accept(result));
        }));
  }

  public void rejectRegistration(NodeId node, UUID process, String reason) {
    effects.add(new ControllerEffect.RegistrationRejected(node, process, reason));
  }

  /**
   * Requests that a broker fence a partition. All fences of one step for the same broker share a
   * message.
   */
  public void fence(NodeId broker, ControllerEffect.PartitionFence fence) {
    backlog.spend(Work.FENCE);
    fences.computeIfAbsent(broker, _ -> new ArrayList<>()).add(fence);
  }

  /** Ends the step: runs the backlog, appends the pending records and returns the effects. */
  public List<ControllerEffect> finish() {
    backlog.run();
    fences.forEach((broker, all) -> {
      for (int from = 0; from < all.size(); from += MAX_FENCES_PER_MESSAGE) {
        int to = Math.min(all.size(), from + MAX_FENCES_PER_MESSAGE);
        effects.add(new ControllerEffect.SendFence(broker, controllerEpoch, all.subList(from, to)));
      }
    });
    fences.clear();
    List<ControllerEffect> result = List.copyOf(effects);
    effects = new ArrayList<>();
    return result;
  }
}
