package io.dure.share.core;

import java.util.List;

/**
 * A member's acknowledgement of the offsets from {@code first} to {@code last}, both inclusive.
 *
 * @param types one type for all offsets, or one for each offset
 */
public record Acknowledgement(long first, long last, List<Type> types) {
  /** The types, in the order of their codes in Kafka's protocol. */
  public enum Type {
    /** The member found no record at the offset. */
    GAP,
    ACCEPT,
    RELEASE,
    REJECT,
    RENEW
  }

  Type typeOf(long offset) {
    return types.get(types.size() == 1 ? 0 : (int) (offset - first));
  }
}
