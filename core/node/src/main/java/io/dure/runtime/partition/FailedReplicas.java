package io.dure.runtime.partition;

import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.peer.PeerMessage;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of one event loop that are offline after a disk failure. They stay offline until the
 * process restarts, because the state of their files is unknown. Two kinds are offline only
 * temporarily: replicas that could not be opened because of too many open files, and replicas that
 * are reopened to recover a corrupt log.
 *
 * <p>While the image lists one of these replicas as leader, this node keeps requesting a new leader
 * from the controller. Accessed only from the event loop.
 */
final class FailedReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(FailedReplicas.class);
  private static final long REPEAT_MS = 250;

  private final LoopContext context;
  private final MetadataView metadata;
  private final Map<PartitionId, Partitions.Failure> failures = new HashMap<>(0);
  private final Set<PartitionId> toRetry = new LinkedHashSet<>(0);
  private Optional<PartitionId> retried = Optional.empty();
  private long repeatMs;

  FailedReplicas(LoopContext context, MetadataView metadata) {
    this.context = context;
    this.metadata = metadata;
  }

  void add(PartitionId partition, String directory, String reason) {
    LOG.error("the replica in {} is offline until this broker is restarted: {}", directory, reason);
    failures.put(partition, new Partitions.Failure(partition, directory, reason));
  }

  /** Adds a replica that can be opened once the process has fewer open files. */
  void addTemporarily(PartitionId partition, String directory, String reason) {
    if (!retried.equals(Optional.of(partition))) {
      LOG.error("the replica in {} is temporarily offline: {}", directory, reason);
    }
    failures.put(partition, new Partitions.Failure(partition, directory, reason));
    toRetry.add(partition);
  }

  /** Adds a replica that is reopened once its log is closed, see {@link #retry}. */
  void addDamaged(PartitionId partition, String directory, String reason) {
    LOG.error(
        "the log in {} is corrupt and will be recovered from the point of corruption: {}",
        directory,
        reason);
    failures.put(partition, new Partitions.Failure(partition, directory, reason));
  }

  /** Adds a replica that is offline until its directory has been set aside; see {@link #retry}. */
  void addSetAside(PartitionId partition, String directory, String reason) {
    LOG.error(
        "acknowledged records of {} have been lost: {}. This broker may have the last copy"
            + " and is setting its directory aside; back it up if you need these records",
        directory,
        reason);
    failures.put(partition, new Partitions.Failure(partition, directory, reason));
  }

  /** Allows the replica to be reopened, unless it has been removed in the meantime. */
  void retry(PartitionId partition) {
    if (failures.containsKey(partition)) {
      toRetry.add(partition);
    }
  }

  /**
   * Removes one of the replicas added by {@link #addTemporarily}, so that opening it can be
   * retried.
   */
  Optional<Partitions.Failure> nextToRetry() {
    if (toRetry.isEmpty()) {
      return Optional.empty();
    }
    PartitionId next = toRetry.iterator().next();
    retried = Optional.of(next);
    return remove(next);
  }

  boolean contains(PartitionId partition) {
    return failures.containsKey(partition);
  }

  Optional<Partitions.Failure> find(PartitionId partition) {
    return Optional.ofNullable(failures.get(partition));
  }

  /** Removes a replica that is no longer assigned to this node. */
  Optional<Partitions.Failure> remove(PartitionId partition) {
    toRetry.remove(partition);
    return Optional.ofNullable(failures.remove(partition));
  }

  /** Removes and returns the replicas of deleted topics. */
  List<Partitions.Failure> removeIf(Predicate<PartitionId> gone) {
    List<Partitions.Failure> removed =
        failures.values().stream().filter(failure -> gone.test(failure.partition())).toList();
    removed.forEach(failure -> remove(failure.partition()));
    return removed;
  }

  Iterable<Partitions.Failure> all() {
    return failures.values();
  }

  int count() {
    return failures.size();
  }

  void onTick(ClusterImage image, long nowMs) {
    if (failures.isEmpty() || nowMs < repeatMs) {
      return;
    }
    repeatMs = nowMs + REPEAT_MS;
    for (PartitionId id : failures.keySet()) {
      image
          .partition(id)
          .filter(partition -> partition.leader().equals(Optional.of(context.settings().self())))
          .map(PartitionImage::epoch)
          .ifPresent(epoch -> notifyController(new PeerMessage.CannotLead(id, epoch)));
    }
  }

  private void notifyController(PeerMessage message) {
    metadata.leader().ifPresent(leader -> context.sender().send(leader, message));
  }
}
