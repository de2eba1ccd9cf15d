package io.dure.runtime.partition;

import io.dure.base.DiskException;
import io.dure.base.Identity;
import io.dure.base.Incarnation;
import io.dure.base.PartitionId;
import io.dure.config.CoordinatorKeys;
import io.dure.config.Setting;
import io.dure.log.settings.LogSettings;
import io.dure.metadata.ClusterDelta;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.runtime.durability.OpenedLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.append.ProducerMemory;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaServices;
import io.dure.runtime.settings.LogSettingsFactory;
import io.dure.runtime.settings.NodeSettings;
import io.dure.runtime.storage.PartitionFolders;
import io.dure.runtime.storage.UnreadableFileRewrite;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The replicas that the committed metadata assigns to this node, as far as one event loop owns
 * them: opens new ones, passes changes on, and deletes those that are assigned no longer. Accessed
 * only from that loop.
 */
final class AssignedReplicas {
  private static final long RETRY_MS = 1_000;

  private final LoopContext context;
  private final Predicate<PartitionId> owned;
  private final FailedReplicas failed;
  private final ReplicaServices services;
  private final ReplicaHost.Owner owner;
  private final ReplicaTicker ticker;
  private final ProducerMemory producerMemory;
  private final ReplicaOpenQueue openQueue;
  private final ReplicaRemoval removal;
  private final Map<PartitionId, ReplicaHost> hosts = new HashMap<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private Optional<Incarnation> incarnation = Optional.empty();
  private long retryMs;
  private boolean closed;

  /**
   * @param owned whether this loop owns a partition
   */
  AssignedReplicas(
      ReplicaServices services,
      Predicate<PartitionId> owned,
      ReplicaHost.Owner owner,
      ReplicaTicker ticker,
      ProducerMemory producerMemory) {
    this.context = services.context();
    this.owner = owner;
    this.ticker = ticker;
    this.producerMemory = producerMemory;
    this.owned = owned;
    this.failed = new FailedReplicas(context, services.metadata());
    this.services = services;
    this.openQueue =
        new ReplicaOpenQueue(context.loop(), context.settings().openedAtOnce(), this::openIfWanted);
    this.removal =
        new ReplicaRemoval(
            context.disk(),
            context.states(),
            context.journal(),
            context.folders(),
            context.backgroundTasks(),
            context.loop());
  }

  /** The replica; one that waits to be opened is opened now. */
  Optional<ReplicaHost> host(PartitionId partition) {
    openQueue.openFirst(partition);
    return Optional.ofNullable(hosts.get(partition));
  }

  /** The open replicas by their partitions. */
  Map<PartitionId, ReplicaHost> open() {
    return hosts;
  }

  /** The replicas that wait to be opened. */
  ReplicaOpenQueue openQueue() {
    return openQueue;
  }

  /** The replicas that the disk failed under. */
  FailedReplicas failed() {
    return failed;
  }

  /** The newest committed image that was applied here. */
  ClusterImage image() {
    return image;
  }

  /** The incarnation of this process; empty until it is registered. */
  Optional<Incarnation> incarnation() {
    return incarnation;
  }

  // ---- committed metadata ----

  void onImage(ClusterImage newer, Incarnation registered) {
    Optional<Incarnation> before = incarnation;
    incarnation = Optional.of(registered);
    ClusterImage older = incarnation.equals(before) ? image : ClusterImage.EMPTY;
    image = newer;
    if (before.isEmpty()) {
      deleteUnassignedFolders(newer);
    } else if (Identity.same(older, ClusterImage.EMPTY)) {
      // A delayed registration request can register this process again.
      hosts.values().forEach(host -> host.onRegistered(registered));
    }
    if (Identity.same(older, ClusterImage.EMPTY)) {
      dropDeletedPartitions(newer);
    }
    openQueue.begin();
    ClusterDelta delta = newer.changedSince(older);
    delta.removedTopics().forEach(topic -> topic.partitions().forEach(this::dropIfHere));
    // The settings in force for a topic depend on the brokers' settings, too.
    if (delta.brokerConfigsChanged()) {
      newer.topics().forEach(this::onTopic);
    } else {
      delta.changedTopics().forEach(topic -> onChangedTopic(topic, older));
    }
  }

  /**
   * Applies what differs from {@code older}: an election changes one partition of a topic that may
   * have thousands.
   */
  private void onChangedTopic(TopicImage topic, ClusterImage older) {
    List<PartitionImage> before =
        older
            .topic(topic.id())
            .filter(old -> old.configs().equals(topic.configs()))
            .map(TopicImage::partitions)
            .orElse(List.of());
    LogSettings settings = settingsOf(topic);
    for (int i = 0; i < topic.partitions().size(); i++) {
      PartitionImage partition = topic.partitions().get(i);
      if (i >= before.size() || !Identity.same(partition, before.get(i))) {
        onPartition(topic, partition, settings);
      }
    }
  }

  /**
   * Removes folders of partitions that were reassigned or deleted while this node was away. The
   * image holds everything from before this node's registration, so a topic that it lacks is
   * deleted. The folders of such topics are set aside nevertheless, in case the metadata is
   * incomplete.
   */
  private void deleteUnassignedFolders(ClusterImage newer) {
    context
        .journal()
        .forgetIf(id ->
            owned.test(id)
                && newer
                    .partition(id)
                    .filter(partition -> partition.hasMember(context.settings().self()))
                    .isEmpty());
    Set<String> wanted = new HashSet<>(Set.of(PartitionFolders.METADATA));
    for (TopicImage topic : newer.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.hasMember(context.settings().self())) {
          wanted.add(PartitionFolders.name(topic.name(), partition.id().index()));
        }
      }
    }
    for (PartitionFolders.PartitionFolder partitionFolder :
        PartitionFolders.allBut(wanted, context.disk())) {
      if (!owned.test(partitionFolder.id())) {
        continue;
      }
      if (newer.topic(partitionFolder.id().topic()).isPresent()) {
        removal.deleteUnopened(partitionFolder.folder(), partitionFolder.id());
      } else {
        removal.setAsideUnopened(
            partitionFolder.folder(), partitionFolder.id(), context.clock().plausibleWallMs());
      }
    }
  }

  private void onTopic(TopicImage topic) {
    onChangedTopic(topic, ClusterImage.EMPTY);
  }

  private LogSettings settingsOf(TopicImage topic) {
    NodeSettings node = context.settings();
    TopicSettings inForce = TopicSettings.inForce(topic, image, node.self(), node.started());
    return LogSettingsFactory.withFormatsOf(
        image,
        LogSettingsFactory.topic(
            inForce,
            topic.internal(),
            inForce(
                CoordinatorKeys.PRODUCER_ID_EXPIRATION_MS,
                Math.toIntExact(node.producerExpiryMs()))));
  }

  /**
   * The value in force of a broker setting that may change while the broker runs.
   *
   * @param started the value that the process was started with
   */
  <T> T inForce(Setting<T> key, T started) {
    return image.configs().inForce(context.settings().self(), key, started);
  }

  private void onPartition(TopicImage topic, PartitionImage partition, LogSettings settings) {
    if (!owned.test(partition.id())) {
      return;
    }
    if (!partition.hasMember(context.settings().self())) {
      dropIfHere(partition);
      return;
    }
    hostOf(topic, partition, settings)
        .ifPresent(host -> {
          host.onSettings(settings);
          host.onImage(partition);
        });
  }

  // ---- opening ----

  private void openIfWanted(PartitionId partition, LogSettings settings) {
    newerTopicOf(partition)
        .ifPresent(topic ->
            image.partition(partition).ifPresent(now -> onPartition(topic, now, settings)));
  }

  /**
   * Opens replicas again that the process had too many open files for, or that were closed to be
   * recovered. Stops at the first that still cannot be opened.
   */
  void onTick(long nowMs) {
    if (nowMs < retryMs) {
      return;
    }
    for (int i = 0; i < context.settings().openedAtOnce(); i++) {
      Optional<Partitions.Failure> next = failed.nextToRetry();
      if (next.isEmpty()) {
        return;
      }
      PartitionId partition = next.get().partition();
      context.folders().release(next.get().folder(), partition);
      newerTopicOf(partition).ifPresent(topic -> openIfWanted(partition, settingsOf(topic)));
      if (failed.contains(partition)) {
        retryMs = nowMs + RETRY_MS;
        return;
      }
    }
  }

  private Optional<TopicImage> newerTopicOf(PartitionId partition) {
    return closed ? Optional.empty() : image.topic(partition.topic());
  }

  /**
   * The replica, opened now if it was not. Empty if the disk failed under it, while the folder is
   * still held by a deleted replica, and while other replicas are to be opened first.
   */
  private Optional<ReplicaHost> hostOf(
      TopicImage topic, PartitionImage partition, LogSettings settings) {
    Optional<ReplicaHost> there = Optional.ofNullable(hosts.get(partition.id()));
    if (there.isPresent() || failed.contains(partition.id())) {
      return there;
    }
    String folder = PartitionFolders.name(topic.name(), partition.id().index());
    if (!openQueue.isDue(partition.id(), folder, settings)) {
      return there;
    }
    if (!claim(folder, partition.id())) {
      return there;
    }
    Optional<ReplicaHost> opened = opened(folder, topic, partition, settings);
    opened.ifPresent(host -> {
      hosts.put(partition.id(), host);
      producerMemory.onOpened(host.log().evictableProducers());
      host.begin();
    });
    return opened;
  }

  private boolean claim(String folder, PartitionId partition) {
    return context
        .folders()
        .claim(
            folder,
            partition,
            context.loop(),
            () -> newerTopicOf(partition).ifPresent(this::onTopic));
  }

  /**
   * Opens a replica. Returns nothing if the disk failed, or if the process has too many files open;
   * in the latter case the replica is opened later. A full disk stops the node.
   */
  private Optional<ReplicaHost> opened(
      String folder, TopicImage topic, PartitionImage partition, LogSettings settings) {
    try {
      return Optional.of(
          UnreadableFileRewrite.opening(
              context.disk(), () -> open(folder, topic, partition, settings)));
    } catch (DiskException e) {
      if (e.isFull()) {
        throw e;
      }
      if (e.isOutOfFiles()) {
        failed.addForNow(partition.id(), folder, String.valueOf(e.getMessage()));
        return Optional.empty();
      }
      failed.add(partition.id(), folder, String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  private ReplicaHost open(
      String folder, TopicImage topic, PartitionImage partition, LogSettings settings) {
    long leastEnd = context.states().leastEnd(partition.id());
    PartitionFolders.clearForTopic(
            context.disk(), folder, topic.id(), leastEnd > 0, context.clock().plausibleWallMs())
        .map(old -> new PartitionId(old, partition.id().index()))
        .ifPresent(old -> context.states().forget(old, context.loop(), () -> {}));
    OpenedLog log =
        context
            .logOpener()
            .open(partition.id(), folder, settings, context.states().of(partition.id()), leastEnd);
    PartitionFolders.mark(context.disk(), folder, topic.id());
    return new ReplicaHost(partition, topic, incarnation.orElseThrow(), log, services, owner);
  }

  // ---- removal ----

  private void dropIfHere(PartitionImage partition) {
    openQueue
        .cancel(partition.id())
        .ifPresent(folder -> removal.deleteUnopened(folder, partition.id()));
    ReplicaHost host = hosts.remove(partition.id());
    if (failed.contains(partition.id())) {
      failed
          .remove(partition.id())
          .ifPresent(failure -> removal.delete(failure.folder(), failure.partition()));
    } else if (host != null) {
      drop(host);
    }
  }

  private void dropDeletedPartitions(ClusterImage newer) {
    for (ReplicaHost host : List.copyOf(hosts.values())) {
      if (newer.partition(host.id()).isEmpty()) {
        hosts.remove(host.id());
        drop(host);
      }
    }
    openQueue
        .cancelAll(id -> newer.partition(id).isEmpty())
        .forEach((id, folder) -> removal.deleteUnopened(folder, id));
    failed
        .removeIf(id -> newer.partition(id).isEmpty())
        .forEach(failure -> context.folders().release(failure.folder(), failure.partition()));
  }

  private void drop(ReplicaHost host) {
    ticker.remove(host);
    host.discard(() -> removal.delete(host.folder(), host.id()));
  }

  /** Removes a replica that has closed itself. A caller may be iterating over the replicas. */
  void removeAtTurnEnd(ReplicaHost host) {
    ticker.remove(host);
    context.loop().atTurnEnd(() -> hosts.remove(host.id(), host));
  }

  /** Closes all replicas, then runs {@code then}. Their files stay. */
  void close(Runnable then) {
    closed = true;
    // A clean stop must not make a replica look verified that no leader has matched.
    boolean unverified =
        hosts.values().stream()
            .anyMatch(host -> host.assurance().isUnverified(host.id(), services.metadata()));
    if (incarnation.isEmpty() || !openQueue.isEmpty() || failed.count() > 0 || unverified) {
      context.states().onLogsLeftUnopened();
    }
    var open = List.copyOf(hosts.values());
    hosts.clear();
    var left = new int[] {open.size() + 1};
    Runnable oneLess =
        () -> {
          if (--left[0] == 0) {
            then.run();
          }
        };
    open.forEach(host -> host.close(oneLess));
    oneLess.run();
  }
}
