package io.dure.doctor;

import io.dure.model.LinkFailure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A broken link between two running brokers: at least one receives no messages from the other.
 *
 * @param from the broker whose messages do not arrive
 * @param to the broker that does not receive them
 * @param bothWays whether {@code from} does not receive {@code to}'s messages either; false if
 *     {@code from} did not report
 * @param silentMs the time since the last message; the shorter time if the link is broken in both
 *     directions
 */
public record BrokenLink(int from, int to, boolean bothWays, long silentMs) {
  /**
   * The time without messages after which a link is reported. A dropped connection is normally
   * reestablished within a second or two.
   */
  private static final long MIN_SILENCE_MS = 3_000;

  private record Direction(int from, int to) {}

  /** Returns whether this is the link between two brokers, in either direction. */
  boolean connects(int one, int other) {
    return (from == one && to == other) || (from == other && to == one);
  }

  /**
   * Returns the broken links, one per pair of brokers, sorted by broker ID.
   *
   * @param live the live brokers
   * @param unheard for each reporting broker, the live brokers from which it receives no messages,
   *     with the duration in milliseconds. A broker that does not report is assumed to receive all
   *     messages
   * @param failures the failures that either end has observed. They include links to brokers that
   *     are running but not live, because the link to the controller is the broken one
   */
  public static List<BrokenLink> among(
      Collection<Integer> live,
      Map<Integer, Map<Integer, Long>> unheard,
      Collection<LinkFailure> failures) {
    Map<Direction, Long> broken = new HashMap<>();
    unheard.forEach((to, silent) ->
        silent.forEach((from, silentMs) -> {
          if (live.contains(to) && live.contains(from) && silentMs >= MIN_SILENCE_MS) {
            broken.put(new Direction(from, to), silentMs);
          }
        }));
    failures.forEach(
        it -> broken.merge(new Direction(it.from(), it.to()), it.durationMs(), Math::max));
    List<BrokenLink> links = new ArrayList<>();
    broken.forEach((direction, silentMs) -> {
      Long backMs = broken.get(new Direction(direction.to, direction.from));
      if (backMs == null) {
        links.add(new BrokenLink(direction.from, direction.to, false, silentMs));
      } else if (direction.from < direction.to) {
        links.add(new BrokenLink(direction.from, direction.to, true, Math.min(silentMs, backMs)));
      }
    });
    links.sort(Comparator.comparingInt(BrokenLink::from).thenComparingInt(BrokenLink::to));
    return List.copyOf(links);
  }
}
