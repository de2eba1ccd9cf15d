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
 * Replicas that one event loop has still to open. Opening one takes a fraction of a millisecond,
 * but a new topic or a restarted node may have thousands. So the loop opens a few at a time and
 * does other work in between. A replica that is needed earlier is opened at once. Accessed only
 * from that loop.
 */
final class ReplicaOpenQueue {
  private static final long PAUSE_MS = 1;

  /**
   * @param then runs when the replica is open
   */
  private record Waiting(String folder, LogSettings settings, Runnable then) {}

  private final Loop loop;
  private final int atOnce;
  private final BiConsumer<PartitionId, LogSettings> open;
  private final SequencedMap<PartitionId, Waiting> waiting = new LinkedHashMap<>();
  private int left;
  private int spare;
  private boolean scheduled;

  /**
   * @param atOnce how many replicas are opened before the loop does other work
   * @param open opens the replica, if it is still assigned to this node
   */
  ReplicaOpenQueue(Loop loop, int atOnce, BiConsumer<PartitionId, LogSettings> open) {
    this.loop = loop;
    this.atOnce = atOnce;
    this.open = open;
  }

  /** To be called before a newer image is applied, which may assign more replicas. */
  void begin() {
    if (waiting.isEmpty()) {
      left = atOnce;
      spare = atOnce;
    }
  }

  /**
   * Whether the caller shall open the replica now. Otherwise it waits in the queue, and {@code
   * open} is called in a later turn.
   */
  boolean isDue(PartitionId partition, String folder, LogSettings settings) {
    Waiting there = waiting.get(partition);
    if (there == null && left > 0) {
      left--;
      return true;
    }
    waiting.put(partition, new Waiting(folder, settings, there == null ? () -> {} : there.then()));
    schedule();
    return false;
  }

  /** Opens the replica now if it waits in the queue. */
  void openFirst(PartitionId partition) {
    Waiting there = waiting.remove(partition);
    if (there != null) {
      left++;
      open(partition, there);
    }
  }

  /**
   * A message for the replica has arrived, and its sender would repeat it later. Opens the replica
   * early, but no more replicas than are opened in their turn.
   */
  void hurryIfFew(PartitionId partition) {
    if (spare > 0 && waiting.containsKey(partition)) {
      spare--;
      openFirst(partition);
    }
  }

  /**
   * Runs {@code then} when the replica is open, if it waits in the queue. It replaces an earlier
   * {@code then}.
   */
  void whenOpen(PartitionId partition, Runnable then) {
    waiting.computeIfPresent(
        partition, (_, there) -> new Waiting(there.folder(), there.settings(), then));
  }

  /** Removes a replica that is not assigned any more. Returns its folder if it was in the queue. */
  Optional<String> cancel(PartitionId partition) {
    return Optional.ofNullable(waiting.remove(partition)).map(Waiting::folder);
  }

  /** Removes all {@code unwanted} replicas from the queue, and returns their folders. */
  Map<PartitionId, String> cancelAll(Predicate<PartitionId> unwanted) {
    Map<PartitionId, String> folders = new LinkedHashMap<>();
    waiting.forEach((partition, there) -> {
      if (unwanted.test(partition)) {
        folders.put(partition, there.folder());
      }
    });
    waiting.keySet().removeAll(folders.keySet());
    return folders;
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
    left = atOnce;
    spare = atOnce;
    while (left > 0 && !waiting.isEmpty()) {
      Map.Entry<PartitionId, Waiting> first = waiting.pollFirstEntry();
      open(first.getKey(), first.getValue());
    }
    schedule();
  }

  private void open(PartitionId partition, Waiting there) {
    open.accept(partition, there.settings());
    there.then().run();
  }
}
