package io.dure.runtime.partition.replica;

import io.dure.base.Clock;
import io.dure.base.PartitionId;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.Executor;

/**
 * Limits the old records that one event loop has sent to one follower broker, across all
 * partitions, and that are not yet durable there. Without it, a broker that catches up on many
 * partitions queues so much for its disk that every flush takes seconds.
 *
 * <p>The limit is what the follower has acknowledged within the last {@link #QUEUE_MS}. Its disk
 * therefore has work for about that long, whatever its speed and the number of leaders, and a fast
 * or distant follower is not slowed down. The partitions take turns. Accessed only from that loop.
 *
 * <p>The limit is at least 4 MiB for all loops together. A message leaves the window when it is
 * acknowledged, when the follower reports that it lacks it, or after 5 s.
 *
 * <p>With {@code durability=replicated}, a follower can acknowledge before it flushes, and the
 * window then does not limit its disk's queue.
 */
final class CatchUpWindow {
  static final long QUEUE_MS = 500;

  /** A replica that has failed or was removed never responds, so its messages expire. */
  static final long EXPIRY_MS = 5_000;

  /** The least size that a message counts for, which bounds the number of messages. */
  private static final int MIN_MESSAGE_BYTES = 1 << 10;

  private record Message(long end, int bytes, long sentMs) {}

  private record Acknowledgment(int bytes, long atMs) {}

  private final long minBytes;
  private final Clock clock;
  private final Executor loop;

  /** The partitions with unacknowledged messages, in the order of their last message. */
  private final SequencedMap<PartitionId, ArrayDeque<Message>> inFlight = new LinkedHashMap<>();

  private final ArrayDeque<Acknowledgment> acknowledgments = new ArrayDeque<>();
  private final SequencedMap<PartitionId, Runnable> waiting = new LinkedHashMap<>();
  private Optional<PartitionId> turn = Optional.empty();
  private long inFlightBytes;
  private long acknowledgedBytes;
  private boolean wakeScheduled;

  /**
   * @param minBytes the limit for a follower that has acknowledged nothing recently
   */
  CatchUpWindow(long minBytes, Clock clock, Executor loop) {
    this.minBytes = minBytes;
    this.clock = clock;
    this.loop = loop;
  }

  /**
   * Returns about how many bytes the partition may send in one message. If that is 0, {@code retry}
   * runs in a later task, when it is the partition's turn.
   */
  long allowedBytes(PartitionId partition, Runnable retry) {
    if (hasRoom() && (waiting.isEmpty() || turn.equals(Optional.of(partition)))) {
      turn = Optional.empty();
      return limitBytes();
    }
    waiting.putIfAbsent(partition, retry);
    wakeLater();
    return 0;
  }

  /** Adds a message with the records up to {@code end} (exclusive). */
  void onSent(PartitionId partition, long end, int sizeBytes) {
    var message = new Message(end, Math.max(sizeBytes, MIN_MESSAGE_BYTES), clock.nowMs());
    ArrayDeque<Message> messages = inFlight.getOrDefault(partition, new ArrayDeque<>(2));
    messages.add(message);
    inFlight.putLast(partition, messages);
    inFlightBytes += message.bytes();
  }

  /** Removes the messages whose records are all below {@code end}. */
  void onDurable(PartitionId partition, long end) {
    ArrayDeque<Message> messages = inFlight.get(partition);
    if (messages == null) {
      return;
    }
    while (!messages.isEmpty() && messages.getFirst().end() <= end) {
      int bytes = messages.removeFirst().bytes();
      inFlightBytes -= bytes;
      acknowledgedBytes += bytes;
      acknowledgments.add(new Acknowledgment(bytes, clock.nowMs()));
    }
    onRemoved(partition, messages);
  }

  /** Removes the messages with records beyond {@code end}, which the follower does not have. */
  void onLost(PartitionId partition, long end) {
    ArrayDeque<Message> messages = inFlight.get(partition);
    if (messages == null) {
      return;
    }
    while (!messages.isEmpty() && messages.getLast().end() > end) {
      inFlightBytes -= messages.removeLast().bytes();
    }
    onRemoved(partition, messages);
  }

  /** Forgets a partition that this node no longer leads. */
  void remove(PartitionId partition) {
    waiting.remove(partition);
    onLost(partition, -1);
  }

  private void onRemoved(PartitionId partition, ArrayDeque<Message> left) {
    if (left.isEmpty()) {
      inFlight.remove(partition);
    }
    wakeLater();
  }

  private long limitBytes() {
    return Math.max(minBytes, acknowledgedBytes);
  }

  private boolean hasRoom() {
    long nowMs = clock.nowMs();
    while (!acknowledgments.isEmpty() && nowMs - acknowledgments.getFirst().atMs() >= QUEUE_MS) {
      acknowledgedBytes -= acknowledgments.removeFirst().bytes();
    }
    while (!inFlight.isEmpty()
        && nowMs - inFlight.firstEntry().getValue().getLast().sentMs() >= EXPIRY_MS) {
      inFlight.pollFirstEntry().getValue().forEach(each -> inFlightBytes -= each.bytes());
    }
    return inFlightBytes < limitBytes();
  }

  private void wakeLater() {
    if (!wakeScheduled && !waiting.isEmpty() && hasRoom()) {
      wakeScheduled = true;
      loop.execute(this::wake);
    }
  }

  private void wake() {
    while (!waiting.isEmpty() && hasRoom()) {
      Map.Entry<PartitionId, Runnable> next = waiting.pollFirstEntry();
      turn = Optional.of(next.getKey());
      next.getValue().run();
      turn = Optional.empty();
    }
    wakeScheduled = false;
  }
}
