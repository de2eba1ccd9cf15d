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
 * The replicas of one event loop that the disk failed under. They are out of use until the process
 * is started again, because it is unknown what their files hold. Two kinds are here only for a
 * while: replicas that could not be opened because the process had too many files open, and those
 * that are closed and opened again to recover a damaged log.
 *
 * <p>While the image names one of them as leader, this node keeps asking the controller for another
 * leader. Accessed only from the event loop.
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

  void add(PartitionId partition, String folder, String reason) {
    LOG.error(
        "the replica in {} is out of use until this node is started again: {}", folder, reason);
    failures.put(partition, new Partitions.Failure(partition, folder, reason));
  }

  /** Adds a replica that can be opened when the process has fewer files open. */
  void addForNow(PartitionId partition, String folder, String reason) {
    if (!retried.equals(Optional.of(partition))) {
      LOG.error("the replica in {} is out of use for now: {}", folder, reason);
    }
    failures.put(partition, new Partitions.Failure(partition, folder, reason));
    toRetry.add(partition);
  }

  /** Adds a replica that is opened again once its log is closed, see {@link #retry}. */
  void addDamaged(PartitionId partition, String folder, String reason) {
    LOG.error("the log in {} is damaged and is recovered from there on: {}", folder, reason);
    failures.put(partition, new Partitions.Failure(partition, folder, reason));
  }

  /** The replica is out of use until its directory is set aside; see {@link #retry}. */
  void addSetAside(PartitionId partition, String folder, String reason) {
    LOG.error(
        "acknowledged records of {} are lost: {}. This broker may hold the last copy, and sets its"
            + " directory aside; copy it if you need these records",
        folder,
        reason);
    failures.put(partition, new Partitions.Failure(partition, folder, reason));
  }

  /** The replica can be opened, unless it was forgotten meanwhile. */
  void retry(PartitionId partition) {
    if (failures.containsKey(partition)) {
      toRetry.add(partition);
    }
  }

  /** Removes one of the replicas of {@link #addForNow}, for another attempt to open it. */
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

  /** Forgets a replica that is not assigned to this node any more. */
  Optional<Partitions.Failure> remove(PartitionId partition) {
    toRetry.remove(partition);
    return Optional.ofNullable(failures.remove(partition));
  }

  /** Forgets the replicas of deleted topics, and returns them. */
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
