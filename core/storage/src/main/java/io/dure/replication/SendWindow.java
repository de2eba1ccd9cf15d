package io.dure.replication;

import java.util.ArrayDeque;

/**
 * The messages with records that a leader has sent to one follower, and that are not yet durable
 * there. Mutable; owned by the leader's {@link Replica}.
 *
 * <p>The window is limited by bytes, so that a long round trip delays no record. Once {@link
 * #UNPACED_MESSAGES} are in flight, further messages are sent at intervals of {@link
 * Replica#PACING_MS}. Frequent small appends then share messages, which saves CPU time on both
 * brokers.
 *
 * <p>The window holds up to 8 MiB. Records in flight occupy the heap only until the socket accepts
 * them.
 */
final class SendWindow {
  private static final int UNPACED_MESSAGES = 8;

  /** The least size that a message counts for, which bounds the number of messages. */
  private static final int MIN_MESSAGE_BYTES = 4 << 10;

  private record Message(long end, int bytes) {}

  private final ArrayDeque<Message> messages = new ArrayDeque<>(UNPACED_MESSAGES);
  private long bytes;
  private long lastSentMs;

  boolean isEmpty() {
    return messages.isEmpty();
  }

  boolean isFull(long limitBytes) {
    return bytes >= limitBytes;
  }

  /** Returns whether the pacing interval of the last message has not yet passed. */
  boolean isPaced(long nowMs) {
    return messages.size() >= UNPACED_MESSAGES && nowMs - lastSentMs < Replica.PACING_MS;
  }

  /** Adds a message with the records up to {@code end} (exclusive). */
  void onSent(long end, int sizeBytes, long nowMs) {
    var message = new Message(end, Math.max(sizeBytes, MIN_MESSAGE_BYTES));
    messages.add(message);
    bytes += message.bytes();
    lastSentMs = nowMs;
  }

  /** Removes the messages whose records are all below {@code end}. */
  void onDurable(long end) {
    while (!messages.isEmpty() && messages.peek().end() <= end) {
      bytes -= messages.remove().bytes();
    }
  }
}
