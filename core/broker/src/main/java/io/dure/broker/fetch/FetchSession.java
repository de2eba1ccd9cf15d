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
 * An incremental fetch session (KIP-227). It caches the partitions that a consumer fetches
 * repeatedly, so that requests do not need to list them. Confined to the event loop of the
 * connection that created it.
 *
 * <p>The partitions are kept in the order in which they are served. A partition that returned
 * records moves to the end, so that no partition starves when the response is too small for all of
 * them.
 */
final class FetchSession {
  /** The estimated size of an empty session, including its cache entry. */
  private static final int SESSION_BYTES = 256;

  /**
   * The estimated size of a partition, including its key, its map entry, and a topic ID or an empty
   * name.
   */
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
    private long sentHighWatermark = -1;
    private long sentLogStart = -1;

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

  /** Returns the session epoch expected in the next request. */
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

  void markUsed(long nowMs) {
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

  /** Returns the estimated heap size of the session. */
  long sizeBytes() {
    return sizeBytes;
  }

  /**
   * Returns the estimated size of a partition. The name is counted twice, because the key and the
   * latest item may come from different requests.
   */
  private static long sizeBytes(FetchItem.Key key) {
    return PARTITION_BYTES + 2L * key.topic().length();
  }

  List<FetchItem> items() {
    List<FetchItem> items = new ArrayList<>(entries.size());
    entries.values().forEach(entry -> items.add(entry.item));
    return items;
  }

  /**
   * Returns the partitions to send and records their offsets. Unchanged partitions are omitted
   * unless {@code all} is set.
   */
  Map<FetchItem.Key, PartitionData> select(Map<FetchItem.Key, PartitionData> found, boolean all) {
    Map<FetchItem.Key, PartitionData> selected = new LinkedHashMap<>();
    found.forEach((key, data) -> {
      Entry entry = entries.get(key);
      if (all || entry == null || mustRespond(entry, data)) {
        selected.put(key, data);
      }
      if (entry != null) {
        remember(key, entry, data);
      }
    });
    return selected;
  }

  private static boolean mustRespond(Entry entry, PartitionData data) {
    return FetchResponse.recordsSize(data) > 0
        || data.errorCode() != WireError.NONE.code()
        || data.highWatermark() != entry.sentHighWatermark
        || data.logStartOffset() != entry.sentLogStart
        || FetchResponse.isDivergingEpoch(data)
        || FetchResponse.isPreferredReplica(data);
  }

  private void remember(FetchItem.Key key, Entry entry, PartitionData data) {
    boolean failed = data.errorCode() != WireError.NONE.code();
    // After an error, the next successful result must be sent even if no offset changed.
    entry.sentHighWatermark = failed ? -1 : data.highWatermark();
    entry.sentLogStart = data.logStartOffset();
    if (FetchResponse.recordsSize(data) > 0) {
      entries.remove(key);
      entries.put(key, entry);
    }
  }
}
