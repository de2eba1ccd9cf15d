package io.dure.broker.fetch;

import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * An incremental fetch session (KIP-227): the partitions that one consumer fetches repeatedly, so
 * that its requests need not list them. Confined to the event loop of the connection that created
 * it.
 *
 * <p>The partitions are kept in the order in which they are served. A partition that returned
 * records moves to the end, so that none starves when the response is too small for all.
 */
final class FetchSession {
  /** The session with its empty table, and its entry in the cache. */
  private static final int SESSION_BYTES = 256;

  /** A partition with its key, its entry in the table, and a topic id or an empty name. */
  private static final int PARTITION_BYTES = 200;

  private final int id;
  private final boolean byTopicId;
  private final LinkedHashMap<FetchItem.Key, Entry> entries = new LinkedHashMap<>();
  private int epoch = FetchMetadata.nextEpoch(FetchMetadata.INITIAL_EPOCH);
  private long lastUsedMs;
  private long sizeBytes = SESSION_BYTES;

  /** A partition of the session, with the offsets that the client last received for it. */
  private static final class Entry {
    private FetchItem item;
    private long toldHighWatermark = -1;
    private long toldLogStart = -1;

    private Entry(FetchItem item) {
      this.item = item;
    }
  }

  FetchSession(int id, boolean byTopicId, List<FetchItem> items, long nowMs) {
    this.id = id;
    this.byTopicId = byTopicId;
    this.lastUsedMs = nowMs;
    update(items, List.of());
  }

  int id() {
    return id;
  }

  /** The session epoch that the next request must have. */
  int epoch() {
    return epoch;
  }

  long lastUsedMs() {
    return lastUsedMs;
  }

  boolean byTopicId() {
    return byTopicId;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  void used(long nowMs) {
    lastUsedMs = nowMs;
    epoch = FetchMetadata.nextEpoch(epoch);
  }

  void update(List<FetchItem> added, List<FetchItem.Key> forgotten) {
    for (FetchItem item : added) {
      Entry known = entries.get(item.key());
      if (known == null) {
        entries.put(item.key(), new Entry(item));
        sizeBytes += sizeBytes(item.key());
      } else {
        known.item = item;
      }
    }
    for (FetchItem.Key key : forgotten) {
      if (entries.remove(key) != null) {
        sizeBytes -= sizeBytes(key);
      }
    }
  }

  /** An estimate of the heap that the session takes. */
  long sizeBytes() {
    return sizeBytes;
  }

  /** The name counts twice: the key and the latest item may come from different requests. */
  private static long sizeBytes(FetchItem.Key key) {
    return PARTITION_BYTES + 2L * key.topic().length();
  }

  List<FetchItem> items() {
    List<FetchItem> items = new ArrayList<>(entries.size());
    entries.values().forEach(entry -> items.add(entry.item));
    return items;
  }

  /**
   * Returns the partitions to send and remembers their offsets. Leaves out partitions without news
   * for the client, unless {@code all}.
   */
  Map<FetchItem.Key, PartitionData> select(Map<FetchItem.Key, PartitionData> found, boolean all) {
    Map<FetchItem.Key, PartitionData> selected = new LinkedHashMap<>();
    found.forEach((key, data) -> {
      Entry entry = entries.get(key);
      if (all || entry == null || isNews(entry, data)) {
        selected.put(key, data);
      }
      if (entry != null) {
        remember(key, entry, data);
      }
    });
    return selected;
  }

  private static boolean isNews(Entry entry, PartitionData data) {
    return FetchResponse.recordsSize(data) > 0
        || data.errorCode() != WireError.NONE.code()
        || data.highWatermark() != entry.toldHighWatermark
        || data.logStartOffset() != entry.toldLogStart
        || FetchResponse.isDivergingEpoch(data)
        || FetchResponse.isPreferredReplica(data);
  }

  private void remember(FetchItem.Key key, Entry entry, PartitionData data) {
    boolean failed = data.errorCode() != WireError.NONE.code();
    // After an error the next successful result must be sent even if no offset changed.
    entry.toldHighWatermark = failed ? -1 : data.highWatermark();
    entry.toldLogStart = data.logStartOffset();
    if (FetchResponse.recordsSize(data) > 0) {
      entries.remove(key);
      entries.put(key, entry);
    }
  }
}
