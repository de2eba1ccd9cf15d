package io.dure.balance;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The replicas of one broker that may move. Replicas that are only planned for this broker come
 * first, because placing them elsewhere requires no extra copying. Among the others, the best
 * candidate is close to the desired size, so that disk usage evens out along with the counts, and
 * its move causes no unnecessary leader change.
 */
final class MoveCandidates {
  /**
   * The maximum number of replicas, best size first, that are searched for a move without an
   * unnecessary leader change.
   */
  private static final int MAX_COMPARED = 32;

  private final LayoutDraft draft;
  private final int broker;
  private final int[] planned;
  private final int[] bySize;

  /** The positions in {@link #bySize} that were taken. */
  private final BitSet taken = new BitSet();

  /**
   * For each destination, the positions that were taken or that it already has. A broker that has
   * nearly its share would otherwise examine most of its partitions again for each move.
   */
  private final Map<Integer, BitSet> skipped = new HashMap<>();

  private int plannedLeft;
  private int left;

  MoveCandidates(LayoutDraft draft, int broker, int[] partitions) {
    this.draft = draft;
    this.broker = broker;
    planned = Arrays.stream(partitions).filter(p -> draft.isNew(p, broker)).toArray();
    bySize =
        Arrays.stream(partitions)
            .filter(p -> !draft.isNew(p, broker))
            .boxed()
            .sorted((a, b) -> Long.compare(bytes(a), bytes(b)))
            .mapToInt(Integer::intValue)
            .toArray();
    plannedLeft = planned.length;
    left = bySize.length;
  }

  boolean isEmpty() {
    return plannedLeft + left == 0;
  }

  private long bytes(int p) {
    return draft.partition(p).bytes();
  }

  /**
   * Removes and returns a partition that fits on {@code to} and whose topic has at least {@code
   * topicGap} more replicas on this broker than on {@code to}. Returns -1 if there is no such
   * partition.
   *
   * @param excludedTopic a topic to exclude, or -1
   */
  int take(int to, long wantedBytes, int topicGap, int excludedTopic) {
    for (int i = plannedLeft - 1; i >= 0; i--) {
      int p = planned[i];
      if (canMove(p, to, topicGap, excludedTopic)) {
        System.arraycopy(planned, i + 1, planned, i, plannedLeft - i - 1);
        plannedLeft--;
        return p;
      }
    }
    BitSet skips = skipped.computeIfAbsent(to, _ -> (BitSet) taken.clone());
    int found = -1;
    int first = firstOf(wantedBytes);
    int above = skips.nextClearBit(first);
    int below = skips.previousClearBit(first - 1);
    for (int seen = 0; seen < MAX_COMPARED && (below >= 0 || above < bySize.length); ) {
      boolean up =
          below < 0
              || (above < bySize.length
                  && bytes(bySize[above]) - wantedBytes <= wantedBytes - bytes(bySize[below]));
      int at = up ? above : below;
      if (up) {
        above = skips.nextClearBit(at + 1);
      } else {
        below = skips.previousClearBit(at - 1);
      }
      int p = bySize[at];
      if (draft.isOn(p, to)) {
        skips.set(at);
      } else if (canMove(p, to, topicGap, excludedTopic)) {
        seen++;
        boolean suits = draft.suitsLeaders(p, broker, to);
        found = suits || found < 0 ? at : found;
        if (suits) {
          break;
        }
      }
    }
    return found < 0 ? -1 : takeAt(found);
  }

  private int takeAt(int at) {
    taken.set(at);
    skipped.values().forEach(it -> it.set(at));
    left--;
    return bySize[at];
  }

  private boolean canMove(int p, int to, int topicGap, int excludedTopic) {
    int topic = draft.topicOf(p);
    return topic != excludedTopic
        && draft.isFree(p)
        && draft.isOn(p, broker)
        && draft.fits(p, broker, to)
        && (topicGap == Integer.MIN_VALUE
            || draft.topicReplicaCount(topic, broker) - draft.topicReplicaCount(topic, to)
                >= topicGap);
  }

  /** Returns the index of the first partition with at least {@code wantedBytes}. */
  private int firstOf(long wantedBytes) {
    int low = 0;
    int high = bySize.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (bytes(bySize[middle]) < wantedBytes) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
