package io.dure.runtime.partition;

import io.dure.base.DiskException;
import io.dure.base.Identity;
import io.dure.base.Incarnation;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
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
import io.dure.runtime.partition.append.ProducerMemory;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaInbox;
import io.dure.runtime.partition.replica.ReplicaServices;
import io.dure.runtime.settings.LogSettingsFactory;
import io.dure.runtime.settings.NodeSettings;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.runtime.storage.StrayDirectories;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Manages the replicas that the committed metadata assigns to this node and that one event loop
 * owns: opens new replicas, applies changes, and deletes replicas that are no longer assigned.
 * Accessed only from that loop.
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
  private final Set<PartitionId> awaitingDirectory = new HashSet<>(0);
  private final Map<TopicId, LogSettings> settingsByTopic = new HashMap<>(0);
  private ClusterImage image = ClusterImage.EMPTY;
  private Optional<Incarnation> incarnation = Optional.empty();
  private long retryMs;
  private boolean closed;

  /**
   * Creates an instance.
   *
   * @param owned tests whether this loop owns a partition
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
    this.openQueue = new ReplicaOpenQueue(context.settings().openBatchSize(), this::open);
    this.removal =
        new ReplicaRemoval(
            context.disk(),
            context.states(),
            context.journal(),
            context.directories(),
            context.backgroundTasks(),
            context.reaper(),
            context.loop());
  }

  /** Returns the replica if it is open. */
  Optional<ReplicaHost> host(PartitionId partition) {
    return Optional.ofNullable(hosts.get(partition));
  }

  /** Returns the open replicas by partition. */
  Map<PartitionId, ReplicaHost> open() {
    return hosts;
  }

  /** Returns the queue of replicas waiting to be opened. */
  ReplicaOpenQueue openQueue() {
    return openQueue;
  }

  /** Returns the replicas that are offline after a disk failure. */
  FailedReplicas failed() {
    return failed;
  }

  /** Returns the latest committed image applied on this loop. */
  ClusterImage image() {
    return image;
  }

  /** Returns the incarnation of this process, or empty until it is registered. */
  Optional<Incarnation> incarnation() {
    return incarnation;
  }

  /**
   * Returns whether the replica is open, failed, or queued for opening or for its directory.
   * Between two turns, this is true for every assigned replica.
   */
  boolean isTracked(PartitionId partition) {
    return hosts.containsKey(partition)
        || failed.contains(partition)
        || openQueue.contains(partition)
        || awaitingDirectory.contains(partition);
  }

  // ---- committed metadata ----

  void onImage(ClusterImage newer, Incarnation registered) {
    Optional<Incarnation> before = incarnation;
    incarnation = Optional.of(registered);
    ClusterImage older = incarnation.equals(before) ? image : ClusterImage.EMPTY;
    image = newer;
    settingsByTopic.clear();
    if (before.isEmpty()) {
      deleteUnassignedDirectories(newer);
    } else if (Identity.same(older, ClusterImage.EMPTY)) {
      // A delayed registration request can register this process again.
      hosts.values().forEach(host -> new ReplicaInbox(host).onRegistered(registered));
    }
    if (Identity.same(older, ClusterImage.EMPTY)) {
      dropDeletedPartitions(newer);
    }

    ClusterDelta delta = newer.changedSince(older);
    delta.removedTopics().forEach(topic -> topic.partitions().forEach(this::dropIfPresent));
    // The effective settings of a topic also depend on the broker settings.
    if (delta.brokerConfigsChanged()) {
      newer.topics().forEach(this::onTopic);
    } else {
      delta.changedTopics().forEach(topic -> onChangedTopic(topic, older));
    }
  }

  /**
   * Applies only the partitions that differ from {@code older}, because an election changes one
   * partition of a topic that may have thousands.
   */
  private void onChangedTopic(TopicImage topic, ClusterImage older) {
    List<PartitionImage> before =
        older
            .topic(topic.id())
            .filter(old -> old.configs().equals(topic.configs()))
            .filter(old -> old.isDeleted() == topic.isDeleted())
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
   * Removes the directories of partitions that were reassigned or deleted while this node was
   * offline. The image contains everything before this node's registration, so a topic missing from
   * it has been deleted. The directories of such topics are only set aside, in case the metadata is
   * incomplete.
   */
  private void deleteUnassignedDirectories(ClusterImage newer) {
    Predicate<PartitionId> unassigned =
        id ->
            owned.test(id)
                && newer
                    .partition(id)
                    .filter(partition -> partition.hasMember(context.settings().self()))
                    .isEmpty();
    context.journal().forgetIf(unassigned);
    context.states().forgetEmptyIf(unassigned, context.loop());
    Set<String> wanted = new HashSet<>(Set.of(PartitionDirectories.METADATA));
    for (TopicImage topic : newer.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.hasMember(context.settings().self())) {
          wanted.add(PartitionDirectories.name(topic.storageName(), partition.id().index()));
        }
      }
    }
    // A recovery may have lost the record that added a partition or assigned a replica.
    boolean isAssignmentSure = !StrayDirectories.followsRecovery(context.disk());
    for (PartitionDirectories.PartitionDirectory partitionDirectory :
        PartitionDirectories.listExcept(wanted, context.disk())) {
      if (!owned.test(partitionDirectory.id())) {
        continue;
      }
      if (isAssignmentSure && newer.topic(partitionDirectory.id().topic()).isPresent()) {
        removal.deleteUnopened(partitionDirectory.directory(), partitionDirectory.id());
      } else {
        removal.setAsideUnopened(
            partitionDirectory.directory(),
            partitionDirectory.id(),
            context.clock().plausibleWallMs());
      }
    }
  }

  private void onTopic(TopicImage topic) {
    onChangedTopic(topic, ClusterImage.EMPTY);
  }

  private LogSettings settingsOf(TopicImage topic) {
    NodeSettings node = context.settings();
    TopicSettings effective = TopicSettings.effective(topic, image, node.self(), node.started());
    return LogSettingsFactory.topic(
        effective,
        topic.internal(),
        effective(
            CoordinatorKeys.PRODUCER_ID_EXPIRATION_MS,
            node.get(CoordinatorKeys.PRODUCER_ID_EXPIRATION_MS)));
  }

  /**
   * Returns the effective value of a dynamic broker setting.
   *
   * @param started the value at startup
   */
  <T> T effective(Setting<T> key, T started) {
    return image.configs().effective(context.settings().self(), key, started);
  }

  private void onPartition(TopicImage topic, PartitionImage partition, LogSettings settings) {
    if (!owned.test(partition.id())) {
      return;
    }
    if (!partition.hasMember(context.settings().self())) {
      dropIfPresent(partition);
      return;
    }
    ReplicaHost host = hosts.get(partition.id());
    if (host == null) {
      enqueue(topic, partition.id());
      return;
    }
    new ReplicaInbox(host).onSettings(settings);
    new ReplicaInbox(host).onImage(partition, image.backup().remoteOf(partition.id()));
    if (topic.isDeleted()) {
      host.clients().commitWatchers().wakeAll();
    }
  }

  // ---- opening ----

  /** Does nothing if the replica's disk has failed, or waits if a deleted one has its directory. */
  private void enqueue(TopicImage topic, PartitionId partition) {
    if (failed.contains(partition) || openQueue.contains(partition)) {
      return;
    }
    String directory = PartitionDirectories.name(topic.storageName(), partition.index());
    Runnable retry =
        () -> {
          awaitingDirectory.remove(partition);
          applyImageTo(partition);
        };
    if (context.directories().claim(directory, partition, context.loop(), retry)) {
      openQueue.add(partition, directory);
    } else {
      awaitingDirectory.add(partition);
    }
  }

  private void applyImageTo(PartitionId partition) {
    if (!closed) {
      image
          .partition(partition)
          .ifPresent(now -> onPartition(topicOf(partition), now, settingsOf(partition)));
    }
  }

  private TopicImage topicOf(PartitionId partition) {
    return image.topic(partition.topic()).orElseThrow();
  }

  /** Remembers the result, because the partitions of a topic are opened one after another. */
  private LogSettings settingsOf(PartitionId partition) {
    return settingsByTopic.computeIfAbsent(partition.topic(), _ -> settingsOf(topicOf(partition)));
  }

  /**
   * Reopens a replica that failed because of too many open files or was closed for recovery. Each
   * success continues with the next one.
   */
  void onTick(long nowMs) {
    if (nowMs >= retryMs && openQueue.size() == 0) {
      failed
          .nextToRetry()
          .ifPresent(next -> {
            context.directories().release(next.directory(), next.partition());
            applyImageTo(next.partition());
          });
    }
  }

  private void open(ReplicaOpenQueue.Opening opening) {
    var task =
        new LogOpening(
            context, opening.partition(), opening.directory(), settingsOf(opening.partition()));
    context.recoveries().submit(task, context.loop(), () -> onOpened(opening, task));
  }

  private void onOpened(ReplicaOpenQueue.Opening opening, LogOpening task) {
    if (opening.isCanceled() || closed) {
      task.log().ifPresent(it -> it.log().closeWithoutFlush());
    } else {
      task.log().ifPresent(this::begin);
      task.failure().ifPresent(why -> onOpenFailed(opening, why));
    }
    if (opening.isCanceled()) {
      removal.delete(opening.directory(), opening.partition());
    }
    openQueue.onEnded(opening);
    if (!closed) {
      onTick(context.clock().nowMs());
    }
  }

  private void begin(OpenedLog log) {
    PartitionImage partition = image.partition(log.id()).orElseThrow();
    var host =
        new ReplicaHost(
            partition, topicOf(log.id()), incarnation.orElseThrow(), log, services, owner);
    hosts.put(log.id(), host);
    producerMemory.onOpened(host.log().evictableProducers());
    host.begin();
    applyImageTo(log.id());
  }

  /** A full disk stops the node. Too many open files only postpone the replica. */
  private void onOpenFailed(ReplicaOpenQueue.Opening opening, DiskException why) {
    if (why.isFull()) {
      throw context.failed(opening.partition(), why);
    }
    String reason = String.valueOf(why.getMessage());
    if (why.isOutOfFiles()) {
      failed.addTemporarily(opening.partition(), opening.directory(), reason);
      retryMs = context.clock().nowMs() + RETRY_MS;
    } else {
      failed.add(opening.partition(), opening.directory(), reason);
    }
  }

  // ---- removal ----

  private void dropIfPresent(PartitionImage partition) {
    cancelOpening(partition.id());
    ReplicaHost host = hosts.remove(partition.id());
    if (failed.contains(partition.id())) {
      failed
          .remove(partition.id())
          .ifPresent(failure -> removal.delete(failure.directory(), failure.partition()));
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
    openQueue.partitions().stream()
        .filter(id -> newer.partition(id).isEmpty())
        .forEach(this::cancelOpening);
    failed
        .removeIf(id -> newer.partition(id).isEmpty())
        .forEach(
            failure -> context.directories().release(failure.directory(), failure.partition()));
  }

  /** A log that another thread is opening is deleted afterward. */
  private void cancelOpening(PartitionId partition) {
    openQueue
        .cancel(partition)
        .filter(it -> !it.isStarted())
        .ifPresent(it -> removal.delete(it.directory(), partition));
  }

  private void drop(ReplicaHost host) {
    ticker.remove(host);
    host.discard(() -> removal.delete(host.directory(), host.id()));
  }

  /**
   * Removes a replica that has closed itself. Removal is deferred because a caller may be iterating
   * over the replicas.
   */
  void removeAtTurnEnd(ReplicaHost host) {
    ticker.remove(host);
    context.loop().atTurnEnd(() -> hosts.remove(host.id(), host));
  }

  /** Closes all replicas without deleting their files, then runs {@code then}. */
  void close(Runnable then) {
    closed = true;
    // A clean shutdown must not make a replica appear verified if no leader has matched its log.
    boolean unverified =
        hosts.values().stream()
            .anyMatch(host -> host.assurance().isUnverified(host.id(), services.metadata()));
    if (incarnation.isEmpty() || openQueue.size() > 0 || failed.count() > 0 || unverified) {
      context.states().onLogsLeftUnopened();
    }
    var open = List.copyOf(hosts.values());
    hosts.clear();
    var left = new int[] {open.size() + 1};
    Runnable countDown =
        () -> {
          if (--left[0] == 0) {
            then.run();
          }
        };
    open.forEach(host -> host.close(countDown));
    openQueue.close(countDown);
  }
}
