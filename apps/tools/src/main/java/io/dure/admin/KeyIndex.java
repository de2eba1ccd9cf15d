package io.dure.admin;

import io.dure.admin.KeyLocation.Newest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The last record of each key in each partition, within a memory limit. Not thread-safe. */
public final class KeyIndex {
  /** The approximate memory of a key, excluding its bytes. */
  private static final int KEY_OVERHEAD_BYTES = 176;

  private static final int PARTITION_BYTES = 32;

  private final Map<ByteBuffer, List<Newest>> byKey = new HashMap<>();
  private final boolean acceptsNewKeys;
  private long freeBytes;
  private boolean isFull;

  private KeyIndex(boolean acceptsNewKeys, long limitBytes) {
    this.acceptsNewKeys = acceptsNewKeys;
    this.freeBytes = limitBytes;
  }

  public static KeyIndex ofAllKeys(long limitBytes) {
    return new KeyIndex(true, limitBytes);
  }

  /** Returns an index that ignores other keys. The given ones do not count against the limit. */
  public static KeyIndex of(List<byte[]> keys, long limitBytes) {
    var index = new KeyIndex(false, limitBytes);
    keys.forEach(key -> index.byKey.put(ByteBuffer.wrap(key), new ArrayList<>(1)));
    return index;
  }

  /** Notes a record, which is later than the previous ones of its partition. */
  public void add(byte[] key, Newest record) {
    List<Newest> newest = byKey.get(ByteBuffer.wrap(key));
    if (newest == null) {
      if (!acceptsNewKeys || !reserve(KEY_OVERHEAD_BYTES + key.length)) {
        return;
      }
      newest = new ArrayList<>(1);
      byKey.put(ByteBuffer.wrap(key), newest);
    }
    if (newest.removeIf(it -> it.partition() == record.partition()) || reserve(PARTITION_BYTES)) {
      newest.add(record);
    }
  }

  private boolean reserve(int bytes) {
    isFull |= bytes > freeBytes;
    if (!isFull) {
      freeBytes -= bytes;
    }
    return !isFull;
  }

  /** Returns whether a record was omitted because of the limit. */
  public boolean isFull() {
    return isFull;
  }

  public List<Newest> get(byte[] key) {
    return byKey.getOrDefault(ByteBuffer.wrap(key), List.of());
  }
}
