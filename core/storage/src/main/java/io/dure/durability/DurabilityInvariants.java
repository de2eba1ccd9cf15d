package io.dure.durability;

import io.dure.base.Check;
import java.util.List;

/** Asserts the rules of {@link Durability} after each step. Offsets are exclusive ends. */
final class DurabilityInvariants {
  private DurabilityInvariants() {}

  static void check(
      Mode mode, long flushed, long durable, long early, long end, List<DurabilityEffect> effects) {
    Check.that(flushed <= durable, "flushed offset %d exceeds durable offset %d", flushed, durable);
    Check.that(durable <= end, "durable offset %d exceeds log end offset %d", durable, end);
    Check.that(early <= end, "acknowledged offset %d exceeds log end offset %d", early, end);
    boolean isUnmarked = mode instanceof Mode.Flush || mode instanceof Mode.Unmarking;
    for (DurabilityEffect effect : effects) {
      if (effect instanceof DurabilityEffect.AcknowledgeEarly(var _, long acknowledged)
          && isUnmarked) {
        Check.that(
            acknowledged <= flushed,
            "offset %d is acknowledged without a mark, but only %d is flushed",
            acknowledged,
            flushed);
      } else if (effect instanceof DurabilityEffect.RemoveMark) {
        Check.that(
            early <= flushed,
            "the mark of offset %d is removed, but only %d is flushed",
            early,
            flushed);
      }
    }
  }
}
