package io.dure.runtime.partition;

import io.dure.base.PartitionId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The replicas that one event loop has yet to open, and the tasks that wait for them. Other threads
 * open a few logs at a time, so no turn of the loop grows with their number or size. Replicas for
 * which a request waits go first. Accessed only from that loop.
 */
final class ReplicaOpenQueue {
  /** One replica, from its assignment until its waiting tasks have run. */
  static final class Opening {
    private final PartitionId partition;
    private final String directory;
    private final SequencedMap<Object, Runnable> tasks = new LinkedHashMap<>(0);
    private boolean isStarted;
    private boolean isEnded;
    private boolean isCanceled;

    private Opening(PartitionId partition, String directory) {
      this.partition = partition;
      this.directory = directory;
    }

    PartitionId partition() {
      return partition;
    }

    String directory() {
      return directory;
    }

    /** Returns whether another thread has begun to open the log. */
    boolean isStarted() {
      return isStarted;
    }

    /** Returns whether the replica was removed from this node while it was being opened. */
    boolean isCanceled() {
      return isCanceled;
    }
  }

  private final int maxRunning;
  private final Consumer<Opening> start;
  private final Map<PartitionId, Opening> openings = new HashMap<>();
  private final SequencedSet<Opening> wanted = new LinkedHashSet<>();
  private final SequencedSet<Opening> others = new LinkedHashSet<>();
  private int running;
  private Optional<Runnable> afterClose = Optional.empty();

  /**
   * @param start begins to open a replica, and calls {@link #onEnded} in a later task
   */
  ReplicaOpenQueue(int maxRunning, Consumer<Opening> start) {
    this.maxRunning = maxRunning;
    this.start = start;
  }

  /** Adds a replica that holds the lock on its directory. */
  void add(PartitionId partition, String directory) {
    var opening = new Opening(partition, directory);
    openings.put(partition, opening);
    others.add(opening);
    startNext();
  }

  /** Runs a request now, or after the earlier ones when the replica's opening has ended. */
  void whenOpen(PartitionId partition, Runnable request) {
    Opening opening = openings.get(partition);
    if (opening == null) {
      request.run();
      return;
    }
    opening.tasks.put(new Object(), request);
    hurry(partition);
  }

  /**
   * Keeps a message that its sender repeats until the replica is open, in place of the one with the
   * same key. Returns false if the replica is not being opened.
   */
  boolean tryKeepLatest(PartitionId partition, Object key, Runnable deliver) {
    Opening opening = openings.get(partition);
    if (opening == null || opening.isEnded) {
      return false;
    }
    opening.tasks.putLast(key, deliver);
    return true;
  }

  /** Opens a replica before those for which nothing waits. */
  void hurry(PartitionId partition) {
    Opening opening = openings.get(partition);
    if (others.remove(opening)) {
      wanted.add(opening);
    }
  }

  /** Must be called when a replica is open or has failed, also after it was canceled. */
  void onEnded(Opening opening) {
    running--;
    runTasks(opening);
    startNext();
    if (running == 0) {
      afterClose.ifPresent(Runnable::run);
    }
  }

  /** The entry remains meanwhile, so that a request that a response causes cannot overtake. */
  private void runTasks(Opening opening) {
    opening.isEnded = true;
    while (!opening.tasks.isEmpty()) {
      opening.tasks.pollFirstEntry().getValue().run();
    }
    openings.remove(opening.partition, opening);
  }

  private void startNext() {
    while (running < maxRunning && !(wanted.isEmpty() && others.isEmpty())) {
      Opening next = wanted.isEmpty() ? others.removeFirst() : wanted.removeFirst();
      next.isStarted = true;
      running++;
      start.accept(next);
    }
  }

  /** Removes a replica that is no longer assigned. Its tasks run now, and find no replica. */
  Optional<Opening> cancel(PartitionId partition) {
    Optional<Opening> found = Optional.ofNullable(openings.get(partition));
    found.ifPresent(opening -> {
      opening.isCanceled = true;
      wanted.remove(opening);
      others.remove(opening);
      runTasks(opening);
    });
    return found;
  }

  /** Starts no further replica, and runs {@code then} when no other thread is opening one. */
  void close(Runnable then) {
    List<Opening> unstarted = Stream.concat(wanted.stream(), others.stream()).toList();
    unstarted.forEach(it -> cancel(it.partition));
    afterClose = Optional.of(then);
    if (running == 0) {
      then.run();
    }
  }

  List<PartitionId> partitions() {
    return List.copyOf(openings.keySet());
  }

  boolean contains(PartitionId partition) {
    return openings.containsKey(partition);
  }

  int size() {
    return openings.size();
  }
}
