import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the events that a client prints, one per line: {@code acked VALUE}, {@code read TOPIC
 * PARTITION OFFSET VALUE} and {@code committed TOPIC PARTITION OFFSET}. Other lines are kept as
 * remarks. A value has the form PARTITION-NUMBER. Thread-safe.
 */
final class RecordTracker {
  /**
   * The statistics of one step.
   *
   * @param unwritten the longest time without an acknowledgement in a partition, in milliseconds
   * @param unread the longest time without a consumed record in a partition, in milliseconds
   * @param twice the records that are duplicated in the log, or were redelivered after their
   *     offsets were committed
   * @param again the records that were redelivered before their offsets were committed
   */
  record Figures(long unwritten, long unread, int twice, int again) {}

  private final String topic;
  private final int partitions;
  private final Set<String> acked = new HashSet<>();
  private final Set<String> unread = new HashSet<>();
  private final Map<String, Long> offsets = new HashMap<>();
  private final Map<Integer, Long> committed = new HashMap<>();
  private final Map<Integer, Long> lastAckMs = new HashMap<>();
  private final Map<Integer, Long> lastReadMs = new HashMap<>();
  private final Map<Integer, Integer> readSince = new HashMap<>();
  private final List<String> remarks = new ArrayList<>();
  private long unwrittenMs;
  private long unreadMs;
  private int twice;
  private int again;

  RecordTracker(String topic, int partitions) {
    this.topic = topic;
    this.partitions = partitions;
  }

  synchronized void take(String line) {
    long now = System.currentTimeMillis();
    String[] words = line.split(" ");
    switch (words[0]) {
      case "acked" -> onAcked(words[1], now);
      case "read" -> {
        if (words[1].equals(topic)) {
          onRead(Integer.parseInt(words[2]), Long.parseLong(words[3]), words[4], now);
        }
      }
      case "committed" -> {
        if (words[1].equals(topic)) {
          committed.merge(Integer.parseInt(words[2]), Long.parseLong(words[3]), Math::max);
        }
      }
      default -> remarks.add(line);
    }
  }

  private void onAcked(String value, long now) {
    int partition = Integer.parseInt(value.substring(0, value.indexOf('-')));
    Long last = lastAckMs.put(partition, now);
    unwrittenMs = Math.max(unwrittenMs, last == null ? 0 : now - last);
    acked.add(value);
    if (!offsets.containsKey(value)) {
      unread.add(value);
    }
  }

  private void onRead(int partition, long offset, String value, long now) {
    Long last = lastReadMs.put(partition, now);
    unreadMs = Math.max(unreadMs, last == null ? 0 : now - last);
    unread.remove(value);
    Long before = offsets.putIfAbsent(value, offset);
    if (before == null) {
      readSince.merge(partition, 1, Integer::sum);
    } else if (before != offset || offset < committed.getOrDefault(partition, 0L)) {
      twice++;
      remarks.add(
          "twice: %s at %d and %d, committed %s"
              .formatted(value, before, offset, committed.get(partition)));
    } else {
      again++;
    }
  }

  /** Resets the statistics for a new step. */
  synchronized void restart() {
    unwrittenMs = unreadMs = 0;
    twice = again = 0;
    remarks.clear();
    readSince.clear();
  }

  /** Resets the count of consumed records after a fault has ended. */
  synchronized void awaitNew() {
    readSince.clear();
  }

  /**
   * Returns whether each partition has delivered at least {@code each} new records since {@link
   * #awaitNew}.
   */
  synchronized boolean hasRead(int each) {
    return readSince.size() == partitions && readSince.values().stream().allMatch(it -> it >= each);
  }

  /** Returns the records that were acknowledged but not yet consumed. */
  synchronized Set<String> unread() {
    return Set.copyOf(unread);
  }

  synchronized int acknowledged() {
    return acked.size();
  }

  synchronized Figures figures() {
    return new Figures(unwrittenMs, unreadMs, twice, again);
  }

  synchronized List<String> remarks() {
    return List.copyOf(remarks);
  }
}
