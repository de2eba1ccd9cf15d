package io.dure.balance;

import java.util.Arrays;

/**
 * The replicas of one broker that may move. Those that are only planned for this broker come first,
 * as nothing has to be copied to place them elsewhere. Of the others, the best one is about as
 * large as wanted, so that disk usage becomes even together with the counts, and its move changes
 * no leader without need.
 */
final class MoveCandidates {
  /**
   * Limit of replicas, best sizes first, that are searched for one whose move changes no leader
   * without need.
   */
  private static final int MAX_COMPARED = 32;

  private final LayoutDraft draft;
  private final int broker;
  private final int[] planned;
  private final int[] bySize;
  private int plannedLeft;
  private int left;

  private MoveCandidates(LayoutDraft draft, int broker, int[] partitions) {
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

  static MoveCandidates all(LayoutDraft draft, int broker) {
    return new MoveCandidates(draft, broker, draft.hosted(broker));
  }

  static MoveCandidates ofTopic(LayoutDraft draft, int broker, int topic) {
    int[] hosted = draft.hosted(broker);
    return new MoveCandidates(
        draft, broker, Arrays.stream(hosted).filter(p -> draft.topicOf(p) == topic).toArray());
  }

  private long bytes(int p) {
    return draft.partition(p).bytes();
  }

  /**
   * Removes and returns a partition that fits on {@code to}, of a topic that has at least {@code
   * topicGap} more replicas here than there; -1 if there is none.
   *
   * @param not a topic that it must not belong to; -1 for none
   */
  int take(int to, long wantedBytes, int topicGap, int not) {
    for (int i = plannedLeft - 1; i >= 0; i--) {
      int p = planned[i];
      if (mayGo(p, to, topicGap, not)) {
        System.arraycopy(planned, i + 1, planned, i, plannedLeft - i - 1);
        plannedLeft--;
        return p;
      }
    }
    int found = -1;
    int above = firstOf(wantedBytes);
    int below = above - 1;
    for (int seen = 0; seen < MAX_COMPARED && (below >= 0 || above < left); ) {
      boolean up =
          below < 0
              || (above < left
                  && bytes(bySize[above]) - wantedBytes <= wantedBytes - bytes(bySize[below]));
      int at = up ? above++ : below--;
      int p = bySize[at];
      if (mayGo(p, to, topicGap, not)) {
        seen++;
        boolean suits = draft.suitsLeaders(p, broker, to);
        found = suits || found < 0 ? at : found;
        if (suits) {
          break;
        }
      }
    }
    return found < 0 ? -1 : takeOut(found);
  }

  private int takeOut(int at) {
    int p = bySize[at];
    System.arraycopy(bySize, at + 1, bySize, at, left - at - 1);
    left--;
    return p;
  }

  private boolean mayGo(int p, int to, int topicGap, int not) {
    int topic = draft.topicOf(p);
    return topic != not
        && draft.isFree(p)
        && draft.isOn(p, broker)
        && draft.fits(p, broker, to)
        && (topicGap == Integer.MIN_VALUE
            || draft.topicCopies(topic, broker) - draft.topicCopies(topic, to) >= topicGap);
  }

  /** Index of the first partition with at least {@code wantedBytes}. */
  private int firstOf(long wantedBytes) {
    int low = 0;
    int high = left;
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
