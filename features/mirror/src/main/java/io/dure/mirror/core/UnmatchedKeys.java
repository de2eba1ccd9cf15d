package io.dure.mirror.core;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The keys of a compacted partition whose latest value so far is on one side only. A later record
 * on both sides, or a tombstone on that side, explains the difference. Keys are 64-bit hashes.
 */
public final class UnmatchedKeys {
  /** The approximate size of an entry on the heap. */
  public static final int ENTRY_BYTES = 96;

  private final int maxKeys;

  /** The offsets of the values, by key. */
  private final Map<Long, Long> onSource = new HashMap<>();

  private final Map<Long, Long> onCopy = new HashMap<>();

  /** One of this many keys is tracked. Always a power of two. */
  private long sampling = 1;

  UnmatchedKeys(int maxKeys) {
    this.maxKeys = maxKeys;
  }

  void onBoth(long key) {
    onSource.remove(key);
    onCopy.remove(key);
  }

  void onOneSide(long key, boolean isSource, long offset, boolean tombstone) {
    Map<Long, Long> side = isSource ? onSource : onCopy;
    if (tombstone) {
      side.remove(key);
    } else if (isSampled(key)) {
      side.put(key, offset);
    }
    if (onSource.size() + onCopy.size() > maxKeys && sampling < 1L << 62) {
      sampling *= 2;
      onSource.keySet().removeIf(it -> !isSampled(it));
      onCopy.keySet().removeIf(it -> !isSampled(it));
    }
  }

  private boolean isSampled(long key) {
    return (key & (sampling - 1)) == 0;
  }

  void clear() {
    onSource.clear();
    onCopy.clear();
  }

  public boolean isEmpty() {
    return onSource.isEmpty() && onCopy.isEmpty();
  }

  /** Returns the first offset whose value is the last of its key on the source only. */
  public Optional<Long> firstOnSource() {
    return onSource.values().stream().min(Long::compare);
  }

  /** Returns the first offset whose value is the last of its key in the copy only. */
  public Optional<Long> firstOnCopy() {
    return onCopy.values().stream().min(Long::compare);
  }

  /** Returns n if only one of n keys is tracked. */
  public long sampling() {
    return sampling;
  }
}
