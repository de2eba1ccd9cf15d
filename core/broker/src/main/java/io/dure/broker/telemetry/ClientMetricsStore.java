package io.dure.broker.telemetry;

import io.dure.wire.PushedMetrics;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Stores the latest metrics of each client. Delta values are accumulated, so a stored sum covers
 * the time since the client's first push to this node. Confined to the home loop.
 *
 * <p>The store is bounded to about {@value #MAX_BYTES} bytes. The clients that pushed least
 * recently are evicted first.
 */
final class ClientMetricsStore {
  static final int MAX_BYTES = 16 << 20;
  static final int MAX_CLIENT_BYTES = 512 << 10;
  private static final int MAX_LABELS = 16;
  private static final int MAX_CHARS = 200;

  /** The estimated size of an entry, excluding its characters. */
  private static final int ENTRY_BYTES = 120;

  private static final class ClientEntry {
    private Map<String, String> labels = Map.of();
    private final Map<PushedMetrics.Key, Double> values = new HashMap<>();
    private int labelBytes;
    private int bytes;
  }

  /** Ordered by last push, most recent last. */
  private final LinkedHashMap<Uuid, ClientEntry> byClient = new LinkedHashMap<>();

  private int bytes;

  void add(Uuid client, PushedMetrics pushed) {
    ClientEntry before = byClient.remove(client);
    ClientEntry entry = before == null ? new ClientEntry() : before;
    byClient.putLast(client, entry);
    label(entry, labels(pushed.labels()));
    for (PushedMetrics.Point point : pushed.points()) {
      Double sum = entry.values.get(point.key());
      if (sum != null) {
        entry.values.put(point.key(), point.isDelta() ? sum + point.value() : point.value());
      } else if (tryCharge(entry, cost(point.key()))) {
        entry.values.put(point.key(), point.value());
      }
    }
  }

  /**
   * Stores the client's labels. They are limited in number and length, so they always fit. Their
   * cost includes the client's own entry.
   */
  private void label(ClientEntry entry, Map<String, String> labels) {
    int cost = ENTRY_BYTES + costOf(labels);
    charge(entry, cost - entry.labelBytes);
    entry.labels = labels;
    entry.labelBytes = cost;
  }

  private boolean tryCharge(ClientEntry entry, int cost) {
    if (entry.bytes + cost > MAX_CLIENT_BYTES) {
      return false;
    }
    charge(entry, cost);
    return true;
  }

  private void charge(ClientEntry entry, int cost) {
    entry.bytes += cost;
    bytes += cost;
    while (bytes > MAX_BYTES) {
      // This never evicts the client being updated, which is the last entry and is smaller than the
      // limit.
      remove(byClient.firstEntry().getKey());
    }
  }

  void remove(Uuid client) {
    ClientEntry entry = byClient.remove(client);
    if (entry != null) {
      bytes -= entry.bytes;
    }
  }

  int bytes() {
    return bytes;
  }

  boolean contains(Uuid client) {
    return byClient.containsKey(client);
  }

  Map<String, String> labels(Uuid client) {
    ClientEntry entry = byClient.get(client);
    return entry == null ? Map.of() : entry.labels;
  }

  /**
   * Returns the latest value of each metric. Sums cover the time since the client's first push to
   * this node.
   */
  Map<PushedMetrics.Key, Double> values(Uuid client) {
    ClientEntry entry = byClient.get(client);
    return entry == null ? Map.of() : Collections.unmodifiableMap(entry.values);
  }

  private static Map<String, String> labels(Map<String, String> labels) {
    Map<String, String> kept = new TreeMap<>();
    new TreeMap<>(labels)
        .forEach((key, value) -> {
          if (kept.size() < MAX_LABELS) {
            kept.put(truncate(key), truncate(value));
          }
        });
    return kept;
  }

  static String truncate(String text) {
    return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS);
  }

  private static int cost(PushedMetrics.Key key) {
    return ENTRY_BYTES + 2 * key.metric().length() + costOf(key.attributes());
  }

  private static int costOf(Map<String, String> texts) {
    int cost = 0;
    for (Map.Entry<String, String> text : texts.entrySet()) {
      cost += ENTRY_BYTES + 2 * (text.getKey().length() + text.getValue().length());
    }
    return cost;
  }
}
