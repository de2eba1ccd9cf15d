package io.dure.controller.state;

import io.dure.base.Check;
import io.dure.base.Incarnation;
import io.dure.base.MemoryAllowance;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.TopicKeys;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.FeatureLevel;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.NodeRoles;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.metadata.VotingSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * State that the parts of an active controller share: the image with everything appended so far,
 * the time, and the effects of the current step. The image changes only here, and only by metadata
 * records.
 */
public final class ControllerContext {
  /** Limit of partitions in one fence message; each takes about 30 bytes on the wire. */
  private static final int MAX_FENCES_PER_MESSAGE = 10_000;

  private final NodeId self;
  private final int controllerEpoch;
  private final ControllerSettings settings;
  private final MetadataAdmission admission;
  private final BrokerLoads loads = new BrokerLoads();
  private final LeaderCounts leaders = new LeaderCounts();
  private final RemovedReplicas removedReplicas;
  private final Map<String, String> namesByCanonical = new HashMap<>();
  private final Map<NodeId, Incarnation> stopping = new HashMap<>();
  private ClusterImage image;
  private long revision;
  private long nowMs;

  private List<ControllerEffect> effects = new ArrayList<>();
  private List<MetadataRecord> noted = new ArrayList<>();
  private final Map<NodeId, List<ControllerEffect.FenceOf>> fences = new LinkedHashMap<>();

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
    for (TopicImage topic : image.topics()) {
      topic.partitions().forEach(loads::add);
      topic.partitions().forEach(leaders::add);
      namesByCanonical.put(TopicNames.canonical(topic.name()), topic.name());
    }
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

  public long nowMs() {
    return nowMs;
  }

  public void advanceTo(long laterMs) {
    nowMs = Math.max(nowMs, laterMs);
  }

  /**
   * The incarnation of a registration that is appended next, as the first record of its batch: the
   * offset of that record.
   */
  public Incarnation nextIncarnation() {
    Check.that(
        noted.isEmpty(),
        "a registration behind %d records that are not appended yet",
        noted.size(),
        0);
    return new Incarnation(image.endOffset());
  }

  /** Whether the node is a voter of the metadata quorum. */
  public boolean isVoter(NodeId node) {
    return image.voters().contains(node);
  }

  /**
   * Marks a process as shutting down, so that it is no longer chosen as a leader. A later process
   * of the same node has another incarnation.
   */
  public void stops(NodeId node, Incarnation life) {
    stopping.put(node, life);
    revision++;
  }

  /**
   * Changes with the image, and when a broker begins to shut down. While it stays the same, a
   * search through all partitions that found nothing to do would find nothing again.
   */
  public long revision() {
    return revision;
  }

  public boolean isStopping(NodeId node) {
    return Optional.ofNullable(stopping.get(node))
        .flatMap(life -> image.broker(node).filter(broker -> broker.incarnation().equals(life)))
        .isPresent();
  }

  /**
   * Whether the broker may be preferred as a leader: it is neither drained nor shutting down. Where
   * no other replica can lead, it leads all the same.
   */
  public boolean mayLead(NodeId node) {
    return !image.isDrained(node) && !isStopping(node) && !NodeRoles.isControllerOnly(image, node);
  }

  /** Whether the broker is live and {@link #mayLead}. */
  public boolean canLead(NodeId node) {
    return image.isLive(node) && mayLead(node);
  }

  /**
   * Sorts the brokers: first those that {@link #canLead}, then by the number of partitions that
   * they lead, fewest first. Equal brokers keep their order.
   */
  public List<NodeId> byLeadership(Collection<NodeId> nodes) {
    return nodes.stream()
        .sorted(Comparator.comparing((NodeId node) -> !canLead(node)).thenComparingInt(leaders::of))
        .toList();
  }

  /** The balancer's settings, with the changes made while the cluster runs. */
  public BalanceSettings balanceSettings() {
    return settings.balance().with(image.configs().ofAllBrokers());
  }

  /** Every broker on which replicas may be placed, dead or alive, sorted by id. */
  public List<NodeId> knownBrokers() {
    return NodeRoles.replicaHosts(image);
  }

  /**
   * The voting set of these replicas in a topic with these settings of its own. The commit quorum
   * is a majority, or {@code min.insync.replicas} where that is larger, but never more than all
   * replicas.
   */
  public VotingSet votingSet(Map<String, String> topicConfigs, List<NodeId> replicas) {
    return votingSet(minInSync(topicConfigs), replicas);
  }

  public static VotingSet votingSet(int minInSync, List<NodeId> replicas) {
    int majority = replicas.size() / 2 + 1;
    return new VotingSet(replicas, Math.min(replicas.size(), Math.max(majority, minInSync)));
  }

  public int minInSync(Map<String, String> topicConfigs) {
    return inForce(topicConfigs).get(TopicKeys.MIN_INSYNC_REPLICAS);
  }

  /** The settings in force for a topic with these settings of its own. */
  public TopicSettings inForce(Map<String, String> topicConfigs) {
    return TopicSettings.inForce(topicConfigs, image, self, settings.started());
  }

  /** Returns why there is no memory for the records of a client's request; empty if there is. */
  public Optional<CommandResult.Result> memoryRejection(
      MemoryAllowance.Growth growth, List<MetadataRecord> records) {
    return admission.rejection(image, loads, growth, records);
  }

  /**
   * Returns why {@link #append} would reject the records; empty if it would not. A command needs it
   * only to validate, or to reject one of several resources.
   */
  public Optional<CommandResult.Result> levelRejection(List<MetadataRecord> records) {
    return FeatureLevel.missing(image, records).stream()
        .flatMap(level ->
            level
                .rejection(image)
                .map(text -> CommandResult.Result.refused(level.error(), text))
                .stream())
        .findFirst();
  }

  /**
   * Appends the records as one atomic batch and applies them to the image. The batch begins by
   * raising the feature levels that they require.
   *
   * @throws UnsupportedLevelException if a broker does not support such a level
   */
  public void append(List<MetadataRecord> records) {
    flush();
    write(records);
  }

  /**
   * Adds a record to the next batch, which {@link #flush} appends, at the latest when the step
   * ends. Until then the image does not contain it.
   */
  public void note(MetadataRecord record) {
    noted.add(record);
    leaders.on(record);
    if (noted.size() >= settings.maxRecordsPerBatch()) {
      flush();
    }
  }

  public void flush() {
    if (!noted.isEmpty()) {
      List<MetadataRecord> batch = noted;
      noted = new ArrayList<>();
      write(batch);
    }
  }

  /** The feature gate, which every record passes. */
  private List<MetadataRecord> withLevels(List<MetadataRecord> records) {
    Optional<CommandResult.Result> rejection = levelRejection(records);
    if (rejection.isPresent()) {
      throw new UnsupportedLevelException(rejection.get());
    }
    return Stream.concat(
            FeatureLevel.missing(image, records).stream().map(FeatureLevel::record),
            records.stream())
        .toList();
  }

  private void write(List<MetadataRecord> requested) {
    if (requested.isEmpty()) {
      return;
    }
    List<MetadataRecord> records = withLevels(requested);
    long baseOffset = image.endOffset();
    ClusterImage before = image;
    admission.onAppend(before, records);
    image = before.apply(records, baseOffset + records.size());
    revision++;
    for (MetadataRecord record : records) {
      index(record, before);
    }
    removedReplicas.changed(records, before, image);
    effects.add(new ControllerEffect.Append(baseOffset, records));
  }

  /**
   * The offset (exclusive) up to which {@code node} must have seen the metadata for its answers
   * about the partition to count.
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
            topic.partitions().forEach(loads::remove);
            topic.partitions().forEach(each -> leaders.remove(each.id()));
            namesByCanonical.remove(TopicNames.canonical(topic.name()));
          });
    }
  }

  /** The topic, if there is one, whose name differs from {@code name} at most in '.' and '_'. */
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

  public void refuseRegistration(NodeId node, UUID process, String reason) {
    effects.add(new ControllerEffect.RegistrationRefused(node, process, reason));
  }

  /**
   * Asks a broker to fence a partition. All fences of one step for the same broker share a message.
   */
  public void fence(NodeId broker, ControllerEffect.FenceOf fence) {
    fences.computeIfAbsent(broker, _ -> new ArrayList<>()).add(fence);
  }

  /** Ends the step: appends what was noted, and returns the effects. */
  public List<ControllerEffect> finish() {
    flush();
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
