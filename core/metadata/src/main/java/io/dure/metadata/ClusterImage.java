package io.dure.metadata;

import io.dure.base.ClusterIds;
import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.SortedTree;
import io.dure.base.TopicId;
import io.dure.config.Feature;
import io.dure.metadata.backup.BackupImage;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamsImage;
import io.dure.security.AclSet;
import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The state of the cluster after all metadata records below {@link #endOffset}. Immutable. The cost
 * of applying records is roughly proportional to what they change, regardless of the size of the
 * image.
 *
 * <p>A deleted topic that can still be restored is replicated like any other, so the image contains
 * it, although not by name. Everything that serves clients receives the view {@link #forClients},
 * which hides it.
 */
public final class ClusterImage {
  /** The state before the first record. */
  public static final ClusterImage EMPTY =
      new ClusterImage(
          Optional.empty(),
          0,
          0,
          SortedTree.empty(Comparator.<NodeId>naturalOrder()),
          TopicIndex.EMPTY,
          false,
          List.of(),
          ConfigsImage.EMPTY,
          Map.of(),
          SecurityImage.EMPTY,
          MirrorsImage.EMPTY,
          BackupImage.EMPTY);

  private final Optional<UUID> clusterId;
  private final long endOffset;
  private final long nextProducerId;
  private final SortedTree<NodeId, BrokerImage> brokers;
  private final TopicIndex topics;
  private final boolean hidesDeleted;
  private final List<NodeId> voters;
  private final ConfigsImage configs;
  private final Map<String, Integer> features;
  private final SecurityImage security;
  private final MirrorsImage mirrors;
  private final BackupImage backup;
  private final ClusterImage forClients;

  ClusterImage(
      Optional<UUID> clusterId,
      long endOffset,
      long nextProducerId,
      SortedTree<NodeId, BrokerImage> brokers,
      TopicIndex topics,
      boolean hidesDeleted,
      List<NodeId> voters,
      ConfigsImage configs,
      Map<String, Integer> features,
      SecurityImage security,
      MirrorsImage mirrors,
      BackupImage backup) {
    this.clusterId = clusterId;
    this.endOffset = endOffset;
    this.nextProducerId = nextProducerId;
    this.brokers = brokers;
    this.topics = topics;
    this.hidesDeleted = hidesDeleted;
    this.voters = List.copyOf(voters);
    this.configs = configs;
    this.features = Map.copyOf(features);
    this.security = security;
    this.mirrors = mirrors;
    this.backup = backup;
    this.forClients = topics.hasDeleted() && !hidesDeleted ? view(topics, true) : this;
  }

  private ClusterImage view(TopicIndex visible, boolean withoutDeleted) {
    return new ClusterImage(
        clusterId,
        endOffset,
        nextProducerId,
        brokers,
        visible,
        withoutDeleted,
        voters,
        configs,
        features,
        security,
        mirrors,
        backup);
  }

  /**
   * Returns the view in which deleted topics do not exist, except for {@link #deletedTopics},
   * {@link #deletedTopic} and {@link #topicByStorageName}. Every call returns the same instance.
   */
  public ClusterImage forClients() {
    return forClients;
  }

  /**
   * Returns the image after these records. {@code endOffset} is the end offset (exclusive) of the
   * metadata log after them.
   */
  public ClusterImage apply(Iterable<MetadataRecord> records, long endOffset) {
    ImageBuilder draft = new ImageBuilder(this);
    for (MetadataRecord record : records) {
      draft.apply(record);
    }
    return draft.finish(endOffset);
  }

  /**
   * Returns a view of the image that contains only the matching topics. The cost is linear in the
   * number of topics.
   */
  public ClusterImage filterTopics(Predicate<TopicImage> isVisible) {
    List<TopicImage> hidden = topics().stream().filter(topic -> !isVisible.test(topic)).toList();
    if (hidden.isEmpty()) {
      return this;
    }
    TopicIndex visible = topics;
    for (TopicImage topic : hidden) {
      visible = visible.without(topic);
    }
    return view(visible, hidesDeleted);
  }

  public Optional<UUID> clusterId() {
    return clusterId;
  }

  /** Returns the ID of a cluster that has formed, in the notation that it shares with topic IDs. */
  public String clusterIdText() {
    return ClusterIds.text(clusterId.orElseThrow());
  }

  /** Returns the end offset (exclusive) of the applied records. */
  public long endOffset() {
    return endOffset;
  }

  /** Returns the first producer ID that has never been allocated. */
  public long nextProducerId() {
    return nextProducerId;
  }

  public Optional<BrokerImage> broker(NodeId node) {
    return brokers.get(node);
  }

  /** Returns all brokers that have registered and were not removed, sorted by ID. */
  public Collection<BrokerImage> brokers() {
    return brokers.values();
  }

  public boolean isLive(NodeId node) {
    return brokers.get(node).map(BrokerImage::live).orElse(false);
  }

  /** Returns whether the broker is being decommissioned. */
  public boolean isLeaving(NodeId node) {
    return configs.isLeaving(node);
  }

  /**
   * Returns whether the broker is drained or being decommissioned, and therefore should not lead
   * any partition.
   */
  public boolean isDrained(NodeId node) {
    return configs.isDrained(node) || configs.isLeaving(node);
  }

  /** Returns whether the broker {@link #isDrained}, and leads no partition any more. */
  public boolean isDrainedOfLeaders(NodeId node) {
    return isDrained(node)
        && topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .noneMatch(partition -> partition.leader().filter(node::equals).isPresent());
  }

  /** Returns the rank of the broker's rack in {@code leader.racks}; a lower rank is preferred. */
  public int leaderRank(NodeId node) {
    return configs.leaderRacks().isEmpty() ? 0 : configs.leaderRacks().rank(rack(node));
  }

  /** Returns the replica that leads whenever it can: the first with the best leader rank. */
  public NodeId preferredLeader(List<NodeId> replicas) {
    return configs.leaderRacks().preferredLeader(replicas, this::rack);
  }

  public Optional<String> rack(NodeId node) {
    return brokers.get(node).flatMap(BrokerImage::rack);
  }

  public Optional<TopicImage> topic(String name) {
    return topics.byName().get(name);
  }

  public Optional<TopicImage> topic(TopicId id) {
    return topics.byId().get(id).filter(this::shows);
  }

  private boolean shows(TopicImage topic) {
    return !(hidesDeleted && topic.isDeleted());
  }

  /**
   * Returns the topic, live or deleted, with this {@linkplain TopicImage#storageName storage name}.
   */
  public Optional<TopicImage> topicByStorageName(String storageName) {
    return topics.byStorageName(storageName);
  }

  /** Returns the topic if it is deleted and can be restored. */
  public Optional<TopicImage> deletedTopic(TopicId id) {
    return topics.hasDeleted()
        ? topics.byId().get(id).filter(TopicImage::isDeleted)
        : Optional.empty();
  }

  /** Returns the deleted topics that can be restored, the earliest deletion first. */
  public List<TopicImage> deletedTopics() {
    return topics.deleted().stream()
        .sorted(Comparator.comparingLong(topic -> topic.deletedMs().orElseThrow()))
        .toList();
  }

  /** Returns the deleted topics that this view shows, then the live topics sorted by name. */
  public Collection<TopicImage> topics() {
    return hidesDeleted ? topics.byName().values() : allTopics();
  }

  /** The deleted topics come first, so that a snapshot frees their names before they are reused. */
  private Collection<TopicImage> allTopics() {
    Collection<TopicImage> live = topics.byName().values();
    if (!topics.hasDeleted()) {
      return live;
    }
    // A view, because a copy would make the first step of every scan linear in the topics.
    return new AbstractCollection<>() {
      @Override
      public int size() {
        return topics.byId().size();
      }

      @Override
      public Iterator<TopicImage> iterator() {
        return Stream.concat(topics.deleted().stream(), live.stream()).iterator();
      }
    };
  }

  public Optional<PartitionImage> partition(PartitionId id) {
    return topic(id.topic())
        .filter(topic -> id.index() >= 0 && id.index() < topic.partitions().size())
        .map(topic -> topic.partitions().get(id.index()));
  }

  /** Returns the voters of the metadata log; empty until a record has set them. */
  public List<NodeId> voters() {
    return voters;
  }

  /** Returns the dynamic settings, except those of topics. */
  public ConfigsImage configs() {
    return configs;
  }

  /**
   * Returns the finalized level of each feature that has one, by Kafka's name; 0 means disabled.
   */
  public Map<String, Integer> features() {
    return features;
  }

  public int level(Feature feature) {
    return features.getOrDefault(feature.featureName(), 0);
  }

  /** Returns whether the feature was disabled. A feature without a finalized level is enabled. */
  public boolean isDisabled(Feature feature) {
    return features.getOrDefault(feature.featureName(), feature.max()) == 0;
  }

  /** Returns the ACLs. */
  public AclSet acls() {
    return security.acls();
  }

  /** Returns the credentials of the users that can authenticate with SCRAM. */
  public CredentialsImage credentials() {
    return security.credentials();
  }

  /** Returns the recorded join tokens by ID, including some that have expired. */
  public SortedTree<String, JoinTokenImage> joinTokens() {
    return security.joinTokens();
  }

  /** Returns the client quotas. */
  public QuotasImage quotas() {
    return security.quotas();
  }

  public TeamsImage teams() {
    return security.teams();
  }

  /** Returns the topics of a team that are not deleted. The cost is linear in their number. */
  public List<TopicImage> topicsOf(Team team) {
    List<TopicImage> owned = new ArrayList<>();
    for (String prefix : team.topicPrefixes()) {
      topics
          .byName()
          .valuesFrom(prefix)
          .takeWhile(it -> it.name().startsWith(prefix))
          .forEach(owned::add);
    }
    return owned;
  }

  public int partitionCountOf(Team team) {
    return topicsOf(team).stream().mapToInt(it -> it.partitions().size()).sum();
  }

  public MirrorsImage mirrors() {
    return mirrors;
  }

  public BackupImage backup() {
    return backup;
  }

  /** Returns the total number of partitions. */
  public int partitionCount() {
    return topics.partitions() - (hidesDeleted ? topics.deletedPartitions() : 0);
  }

  /**
   * Returns the changes since an earlier image of the same cluster. The cost is roughly
   * proportional to the changes.
   */
  public ClusterDelta changedSince(ClusterImage before) {
    List<BrokerImage> changedBrokers = new ArrayList<>();
    List<BrokerImage> removedBrokers = new ArrayList<>();
    brokers.diff(before.brokers, new Collecting<>(changedBrokers, removedBrokers));
    List<TopicImage> changedTopics = new ArrayList<>();
    List<TopicImage> removedTopics = new ArrayList<>();
    topics
        .byId()
        .diff(before.topics.byId(), new TopicChanges(before, this, changedTopics, removedTopics));
    List<PartitionImage> changedPartitions = new ArrayList<>();
    for (TopicImage topic : changedTopics) {
      List<PartitionImage> old =
          before.topic(topic.id()).map(TopicImage::partitions).orElse(List.of());
      for (PartitionImage partition : topic.partitions()) {
        int index = partition.id().index();
        if (index >= old.size() || !Identity.same(old.get(index), partition)) {
          changedPartitions.add(partition);
        }
      }
    }
    List<PartitionImage> removedPartitions = new ArrayList<>();
    removedTopics.forEach(topic -> removedPartitions.addAll(topic.partitions()));
    return new ClusterDelta(
        changedBrokers,
        removedBrokers,
        changedTopics,
        removedTopics,
        changedPartitions,
        removedPartitions,
        configs.brokersDiffer(before.configs));
  }

  /** Treats a topic that a view hides as absent from that view. */
  private record TopicChanges(
      ClusterImage older, ClusterImage newer, List<TopicImage> changed, List<TopicImage> gone)
      implements SortedTree.DiffVisitor<TopicImage> {
    @Override
    public void added(TopicImage now) {
      if (newer.shows(now)) {
        changed.add(now);
      }
    }

    @Override
    public void changed(TopicImage before, TopicImage now) {
      if (newer.shows(now)) {
        changed.add(now);
      } else {
        removed(before);
      }
    }

    @Override
    public void removed(TopicImage before) {
      if (older.shows(before)) {
        gone.add(before);
      }
    }
  }

  /** Returns whether a topic of an earlier image, live or deleted, has been erased. */
  public boolean hasErasedTopicsSince(ClusterImage before) {
    List<TopicImage> erased = new ArrayList<>();
    topics.byId().diff(before.topics.byId(), new Collecting<>(new ArrayList<>(), erased));
    return !erased.isEmpty();
  }

  /** Returns whether a topic of an earlier image has been deleted, restored or erased. */
  public boolean hasChangedTopicNamesSince(ClusterImage before) {
    List<TopicImage> changed = new ArrayList<>();
    List<TopicImage> erased = new ArrayList<>();
    topics.byId().diff(before.topics.byId(), new Collecting<>(changed, erased));
    return !erased.isEmpty()
        || changed.stream()
            .anyMatch(now ->
                before
                    .topics
                    .byId()
                    .get(now.id())
                    .filter(
                        it -> it.isDeleted() != now.isDeleted() || !it.name().equals(now.name()))
                    .isPresent());
  }

  private record Collecting<V>(List<V> changed, List<V> gone) implements SortedTree.DiffVisitor<V> {
    @Override
    public void added(V now) {
      changed.add(now);
    }

    @Override
    public void changed(V before, V now) {
      changed.add(now);
    }

    @Override
    public void removed(V before) {
      gone.add(before);
    }
  }

  /**
   * Returns the records that rebuild this image from {@link #EMPTY}, which are the content of a
   * snapshot.
   */
  public List<MetadataRecord> toRecords() {
    List<MetadataRecord> records = new ArrayList<>();
    clusterId.ifPresent(id -> records.add(new MetadataRecord.ClusterFormed(id)));
    new TreeMap<>(features)
        .forEach((name, level) -> records.add(new MetadataRecord.FeatureLevelSet(name, level)));
    if (nextProducerId > 0) {
      records.add(new MetadataRecord.ProducerIdsAllocated(nextProducerId));
    }
    for (BrokerImage broker : brokers()) {
      records.add(
          new MetadataRecord.BrokerRegistered(
              broker.node(),
              broker.process(),
              broker.incarnation(),
              broker.endpoint(),
              broker.rack(),
              broker.features(),
              broker.controllerOnly(),
              broker.recordedInDirectory()));
      if (!broker.live()) {
        records.add(new MetadataRecord.BrokerFenced(broker.node(), broker.incarnation()));
      }
    }
    if (!voters.isEmpty()) {
      records.add(new MetadataRecord.VotersChanged(voters));
    }
    configs.addRecords(records);
    security.addRecords(records);
    allTopics().forEach(topic -> topic.addRecords(records));
    mirrors.addRecords(records, topics);
    backup.addRecords(records);
    return records;
  }

  SecurityImage security() {
    return security;
  }

  SortedTree<NodeId, BrokerImage> brokerTree() {
    return brokers;
  }

  TopicIndex topicIndex() {
    return topics;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ClusterImage that
        && endOffset == that.endOffset
        && toRecords().equals(that.toRecords());
  }

  @Override
  public int hashCode() {
    return Long.hashCode(endOffset);
  }

  @Override
  public String toString() {
    return "ClusterImage[endOffset="
        + endOffset
        + ", brokers="
        + brokers.size()
        + ", topics="
        + topics.byId().size()
        + ", partitions="
        + topics.partitions()
        + "]";
  }
}
