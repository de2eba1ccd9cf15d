package io.dure.runtime.partition;

import io.dure.base.PartitionId;
import io.dure.log.settings.LogSettings;
import io.dure.runtime.loop.Loop;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The replicas that one event loop has yet to open. Opening a replica takes a fraction of a
 * millisecond, but a new topic or a restarted node may have thousands, so the loop opens them in
 * small batches between other work. A replica that is needed earlier is opened immediately.
 * Accessed only from that loop.
 */
final class ReplicaOpenQueue {
  private static final long PAUSE_MS = 1;

  /** The number of empty replicas that can be opened in a millisecond. */
  private static final int REPLICAS_PER_MS = 2;

  /**
   * A queued replica.
   *
   * @param then runs once the replica is open
   */
  private record QueuedReplica(String directory, LogSettings settings, Runnable then) {}

  private final Loop loop;
  private final int batchSize;
  private final BiConsumer<PartitionId, LogSettings> open;
  private final SequencedMap<PartitionId, QueuedReplica> waiting = new LinkedHashMap<>();
  private int left;
  private int spare;
  private boolean scheduled;

  /**
   * Creates the queue.
   *
   * @param batchSize the number of replicas opened before the loop does other work
   * @param open opens the replica if it is still assigned to this node
   */
  ReplicaOpenQueue(Loop loop, int batchSize, BiConsumer<PartitionId, LogSettings> open) {
    this.loop = loop;
    this.batchSize = batchSize;
    this.open = open;
  }

  /**
   * Starts a new batch. Must be called before a newer image, which may assign more replicas, is
   * applied.
   */
  void begin() {
    if (waiting.isEmpty()) {
      left = batchSize;
      spare = batchSize;
    }
  }

  /**
   * Returns true if the caller should open the replica now. Otherwise queues the replica, and
   * {@code open} is called in a later turn.
   */
  boolean admitOrEnqueue(PartitionId partition, String directory, LogSettings settings) {
    QueuedReplica queued = waiting.get(partition);
    if (queued == null && left > 0) {
      left--;
      return true;
    }
    waiting.put(
        partition,
        new QueuedReplica(directory, settings, queued == null ? () -> {} : queued.then()));
    schedule();
    return false;
  }

  /**
   * Shortens the batch after a slow replica, such as one with many segments or unverified records.
   */
  void onOpened(long elapsedMs) {
    left = (int) Math.max(0, left - REPLICAS_PER_MS * elapsedMs);
    spare = (int) Math.max(0, spare - REPLICAS_PER_MS * elapsedMs);
  }

  /** Opens the replica immediately if it is queued. */
  void openFirst(PartitionId partition) {
    QueuedReplica queued = waiting.remove(partition);
    if (queued != null) {
      left++;
      open(partition, queued);
    }
  }

  /**
   * Opens a queued replica early because a message for it has arrived, which the sender would
   * otherwise have to retry. At most one extra batch is opened this way per regular batch.
   */
  void tryOpenEarly(PartitionId partition) {
    if (spare > 0 && waiting.containsKey(partition)) {
      spare--;
      openFirst(partition);
    }
  }

  /**
   * Runs {@code then} once the replica is open, if it is queued. Replaces any earlier {@code then}.
   */
  void whenOpen(PartitionId partition, Runnable then) {
    waiting.computeIfPresent(
        partition, (_, queued) -> new QueuedReplica(queued.directory(), queued.settings(), then));
  }

  /** Removes a replica that is no longer assigned. Returns its directory if it was queued. */
  Optional<String> cancel(PartitionId partition) {
    return Optional.ofNullable(waiting.remove(partition)).map(QueuedReplica::directory);
  }

  /** Removes all {@code unwanted} replicas from the queue and returns their directories. */
  Map<PartitionId, String> cancelAll(Predicate<PartitionId> unwanted) {
    Map<PartitionId, String> directories = new LinkedHashMap<>();
    waiting.forEach((partition, queued) -> {
      if (unwanted.test(partition)) {
        directories.put(partition, queued.directory());
      }
    });
    waiting.keySet().removeAll(directories.keySet());
    return directories;
  }

  boolean contains(PartitionId partition) {
    return waiting.containsKey(partition);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  private void schedule() {
    if (!scheduled && !waiting.isEmpty()) {
      scheduled = true;
      loop.schedule(PAUSE_MS, this::next);
    }
  }

  private void next() {
    scheduled = false;
    left = batchSize;
    spare = batchSize;
    while (left > 0 && !waiting.isEmpty()) {
      Map.Entry<PartitionId, QueuedReplica> first = waiting.pollFirstEntry();
      open(first.getKey(), first.getValue());
    }
    schedule();
  }

  private void open(PartitionId partition, QueuedReplica queued) {
    open.accept(partition, queued.settings());
    queued.then().run();
  }
}
