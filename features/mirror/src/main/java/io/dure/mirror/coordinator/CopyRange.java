package io.dure.mirror.coordinator;

import io.dure.model.CopySeal;
import io.dure.rpc.CopyProgress;

/**
 * The committed offsets of a copy, from {@code start} (inclusive) to {@code end} (exclusive).
 *
 * @param lastStable the offset from which a failover may abort records
 * @param sourceEnd the source's end, as read before its groups
 */
record CopyRange(long start, long end, long lastStable, long sourceEnd) {
  static CopyRange of(CopyProgress copy) {
    return new CopyRange(
        copy.start(),
        copy.end(),
        copy.lastStable().orElse(copy.end()),
        Math.max(copy.end(), copy.sourceEnd().orElse(0L)));
  }

  static CopyRange of(CopySeal seal) {
    return new CopyRange(seal.start(), seal.end(), seal.end(), seal.end());
  }
}
