package io.dure.balance;

import io.dure.metadata.DiskLimits.Mark;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Moves replicas off overfull brokers, largest first, without worsening racks. Once their space is
 * free, the count rule brings back small replicas as far as they fit.
 */
final class ReplicaShedding {
  /** A replica stays if it is smaller than its broker's mean divided by this number. */
  private static final int MIN_SIZE_DIVISOR = 8;

  private final LayoutDraft draft;
  private final DraftSpace space;
  private final List<Integer> open;

  ReplicaShedding(LayoutDraft draft) {
    this.draft = draft;
    this.space = draft.space();
    this.open = draft.openBrokers().brokers();
  }

  void run() {
    for (int broker = 0; broker < draft.brokers(); broker++) {
      long excess = excessBytes(broker);
      if (excess > 0) {
        shed(broker, excess);
      }
    }
  }

  /** Returns the bytes that a broker still has to shed. */
  long excessBytes(int broker) {
    return space
        .shedTo(broker)
        .map(limit -> Arrays.stream(draft.hosted(broker)).mapToLong(space::size).sum() - limit)
        .orElse(0L);
  }

  private void shed(int from, long excess) {
    List<Integer> largestFirst =
        Arrays.stream(draft.hosted(from))
            .filter(draft::isFree)
            .boxed()
            .sorted(Comparator.comparingLong(space::size).reversed())
            .toList();
    double minBytes =
        largestFirst.stream().mapToLong(space::size).average().orElse(0) / MIN_SIZE_DIVISOR;
    long left = excess;
    for (int p : largestFirst) {
      if (left <= 0 || space.size(p) <= minBytes || draft.isFull()) {
        return;
      }
      Optional<Integer> to = target(p, from);
      if (to.isPresent()) {
        draft.replace(
            p, from, to.get(), Reason.of(Reason.Code.DISK_OVERFULL, draft.brokerId(from)));
        left -= space.size(p);
      }
    }
  }

  private Optional<Integer> target(int p, int from) {
    return open.stream()
        .filter(to -> !space.isSameVolume(from, to) && draft.fits(p, from, to))
        .min(
            Comparator.comparingInt(draft::replicaCount)
                .thenComparingInt(to -> draft.topicReplicaCount(draft.topicOf(p), to))
                .thenComparingLong(to -> -space.room(to, Mark.BALANCE)));
  }
}
