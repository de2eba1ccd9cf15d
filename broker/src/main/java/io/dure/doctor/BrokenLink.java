package io.dure.doctor;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A broken link between two live brokers: at least one receives no messages from the other, while
 * the controller receives messages from both.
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

  /**
   * Returns the broken links, one per pair of brokers, sorted by broker ID.
   *
   * @param live the live brokers
   * @param unheard for each reporting broker, the live brokers from which it receives no messages,
   *     with the duration in milliseconds. A broker that does not report is assumed to receive all
   *     messages
   */
  public static List<BrokenLink> among(
      Collection<Integer> live, Map<Integer, Map<Integer, Long>> unheard) {
    List<BrokenLink> links = new ArrayList<>();
    unheard.forEach((to, silent) ->
        silent.forEach((from, silentMs) -> {
          if (live.contains(to) && live.contains(from) && silentMs >= MIN_SILENCE_MS) {
            Optional<Long> back =
                Optional.ofNullable(unheard.getOrDefault(from, Map.of()).get(to))
                    .filter(ms -> ms >= MIN_SILENCE_MS);
            if (back.isEmpty()) {
              links.add(new BrokenLink(from, to, false, silentMs));
            } else if (from < to) {
              links.add(new BrokenLink(from, to, true, Math.min(silentMs, back.get())));
            }
          }
        }));
    links.sort(Comparator.comparingInt(BrokenLink::from).thenComparingInt(BrokenLink::to));
    return List.copyOf(links);
  }
}
