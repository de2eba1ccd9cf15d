package io.dure.backup.core;

import io.dure.base.Check;
import io.dure.log.format.TxnMarker;
import io.dure.model.CopySeal.OpenTransaction;
import io.dure.model.RestoreGap;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides how a restore passes offsets that cannot be read. It omits them only if an operator has
 * accepted that, and a gap never commits a transaction whose outcome it has taken.
 *
 * <p>A marker at a gap commits only a transaction in a span whose footers show its commit. Another
 * chunk's footer may have been written after the cut, and describe a commit that the point lacks.
 * The replay of {@code __consumer_offsets} discards pending offsets at a gap, because a later
 * marker would commit them. Offsets between the spans of a point were accepted in the source
 * cluster, and follow the same rules.
 *
 * <p>A leader covers a gap with empty batches, and first ends the open transactions, because the
 * marker of a producer's next transaction would otherwise commit records whose abort marker is
 * lost.
 */
public final class GapRules {
  private GapRules() {}

  /** Returns whether the accepted gaps together include all offsets of this one. */
  public static boolean isAccepted(RestoreGap gap, List<RestoreGap> accepted) {
    long next = gap.from();
    for (RestoreGap each :
        accepted.stream()
            .filter(it -> it.isOf(gap.topic(), gap.partition()))
            .sorted(Comparator.comparingLong(RestoreGap::from))
            .toList()) {
      next = each.from() <= next ? Math.max(next, each.end()) : next;
    }
    return next >= gap.end();
  }

  /** Returns the offset at which the restore continues after a gap, or empty if it must wait. */
  public static Optional<Long> continuation(RestoreGap gap, List<RestoreGap> accepted) {
    Optional<Long> next = Optional.of(gap.end()).filter(_ -> isAccepted(gap, accepted));
    Check.that(
        next.isEmpty() || gap.from() >= gap.end() || overlaps(gap, accepted),
        "a restore would omit the offsets from %d to %d without an operator's acceptance",
        gap.from(),
        gap.end());
    return next;
  }

  private static boolean overlaps(RestoreGap gap, List<RestoreGap> others) {
    return others.stream()
        .filter(it -> it.isOf(gap.topic(), gap.partition()))
        .anyMatch(it -> it.from() < gap.end() && gap.from() < it.end());
  }

  /**
   * Returns the markers that end the open transactions at the start of a gap or at the end of the
   * point. Otherwise, the marker of a producer's next transaction would decide them.
   *
   * @param committed the first offsets of the transactions that are known to be committed in the
   *     point. All others are aborted
   * @param room the number of offsets that the markers may take
   */
  public static List<TxnMarker> markers(
      List<OpenTransaction> open, Set<Long> committed, long room) {
    List<TxnMarker> markers =
        open.stream()
            .map(it -> marker(it, committed.contains(it.firstOffset())))
            // A transaction for which there is no room is aborted later, so the commits go first.
            .sorted(Comparator.comparing(it -> !it.commit()))
            .limit(room)
            .toList();
    Check.that(
        markers.stream().filter(TxnMarker::commit).count() <= committed.size(),
        "invariant 2: a restore would commit a transaction whose outcome is unknown");
    return markers;
  }

  private static TxnMarker marker(OpenTransaction open, boolean commit) {
    return new TxnMarker(open.producerId(), open.producerEpoch(), 0, commit, (short) 0);
  }

  /**
   * Returns the producers whose transactions have stayed open across a gap, because it had fewer
   * offsets than there were transactions. Their next marker may be that of a later transaction, so
   * the restore replaces it with an abort marker.
   *
   * @param gaps those of the same partition
   * @param end the log end offset
   */
  public static Set<Long> undecided(List<OpenTransaction> open, List<RestoreGap> gaps, long end) {
    return open.stream()
        .filter(
            txn -> gaps.stream().anyMatch(it -> txn.firstOffset() < it.end() && it.from() < end))
        .map(OpenTransaction::producerId)
        .collect(Collectors.toSet());
  }
}
