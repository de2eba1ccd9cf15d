import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a client said of its records, a line each: {@code acked VALUE}, {@code read TOPIC PARTITION
 * OFFSET VALUE}, {@code committed TOPIC PARTITION OFFSET}, and what else it has to say. A value is
 * PARTITION-NUMBER. Any thread.
 */
final class Ledger {
  /**
   * @param unwritten the longest time without an acknowledgement in a partition, milliseconds
   * @param unread the longest time without a record in a partition, milliseconds
   * @param twice records that lie in the log twice, or were read again although their offsets were
   *     committed
   * @param again records read again whose offsets were not committed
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

  Ledger(String topic, int partitions) {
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

  /** A new step begins. */
  synchronized void restart() {
    unwrittenMs = unreadMs = 0;
    twice = again = 0;
    remarks.clear();
    readSince.clear();
  }

  /** Counts anew what is read: the trouble is over. */
  synchronized void awaitNew() {
    readSince.clear();
  }

  /** Whether so many new records of each partition were read since {@link #awaitNew}. */
  synchronized boolean hasRead(int each) {
    return readSince.size() == partitions && readSince.values().stream().allMatch(it -> it >= each);
  }

  /** Acknowledged and not read so far. */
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
