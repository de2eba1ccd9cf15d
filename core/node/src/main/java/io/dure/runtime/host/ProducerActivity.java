package io.dure.runtime.host;

import io.dure.base.TopicId;
import io.dure.rpc.TopicProducer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the records that each client has written to each topic through this broker. When the table
 * is full, the tenth that has been idle longest is evicted. Thread-safe.
 */
public final class ProducerActivity {
  /** With names of the maximum length, a full table takes about 8 MB. */
  static final int MAX_ENTRIES = 10_000;

  private static final int MAX_NAME_LENGTH = 128;

  /** A rate covers the current window and the previous one. */
  private static final long WINDOW_MS = 10_000;

  private static final long MIN_RATE_PERIOD_MS = 1_000;

  /** A producer, identified by its client ID, its user and its IP address. */
  public record Client(String id, String principal, String host) {}

  private record Key(TopicId topic, String clientId, String principal, String host) {}

  private final Map<Key, Counters> table = new ConcurrentHashMap<>();

  /**
   * Counts a committed batch.
   *
   * @param nowMs monotonic time
   */
  public void count(TopicId topic, Client client, int records, int bytes, long nowMs) {
    var key = new Key(topic, shorten(client.id()), shorten(client.principal()), client.host());
    Counters counters = table.get(key);
    (counters == null ? add(key, nowMs) : counters).add(records, bytes, nowMs);
  }

  private static String shorten(String name) {
    return name.length() <= MAX_NAME_LENGTH ? name : name.substring(0, MAX_NAME_LENGTH);
  }

  private synchronized Counters add(Key key, long nowMs) {
    if (table.size() >= MAX_ENTRIES) {
      table.entrySet().stream()
          .map(it -> Map.entry(it.getKey(), it.getValue().lastMs()))
          .sorted(Map.Entry.comparingByValue())
          .limit(MAX_ENTRIES / 10)
          .forEach(idle -> table.remove(idle.getKey()));
    }
    return table.computeIfAbsent(key, _ -> new Counters(nowMs));
  }

  /** Returns the producers of a topic, busiest first. */
  public List<TopicProducer> of(TopicId topic, long nowMs, long wallMs) {
    return table.entrySet().stream()
        .filter(it -> it.getKey().topic().equals(topic))
        .map(it -> it.getValue().report(it.getKey(), nowMs, wallMs))
        .sorted(TopicProducer.BUSIEST_FIRST)
        .toList();
  }

  private static final class Counters {
    private final long firstMs;
    private long lastMs;
    private long windowStartMs;
    private long totalRecords;
    private long records;
    private long bytes;
    private long previousRecords;
    private long previousBytes;

    Counters(long nowMs) {
      firstMs = nowMs;
      lastMs = nowMs;
      windowStartMs = nowMs;
    }

    synchronized void add(int newRecords, int newBytes, long nowMs) {
      advance(nowMs);
      totalRecords += newRecords;
      records += newRecords;
      bytes += newBytes;
      lastMs = Math.max(lastMs, nowMs);
    }

    synchronized long lastMs() {
      return lastMs;
    }

    synchronized TopicProducer report(Key key, long nowMs, long wallMs) {
      advance(nowMs);
      long periodMs =
          Math.max(MIN_RATE_PERIOD_MS, nowMs - Math.max(firstMs, windowStartMs - WINDOW_MS));
      return new TopicProducer(
          key.clientId(),
          key.principal(),
          key.host(),
          totalRecords,
          (records + previousRecords) * 1_000.0 / periodMs,
          (bytes + previousBytes) * 1_000 / periodMs,
          wallMs - (nowMs - lastMs));
    }

    private void advance(long nowMs) {
      long windows = (nowMs - windowStartMs) / WINDOW_MS;
      if (windows > 0) {
        previousRecords = windows == 1 ? records : 0;
        previousBytes = windows == 1 ? bytes : 0;
        records = 0;
        bytes = 0;
        windowStartMs += windows * WINDOW_MS;
      }
    }
  }
}
