package io.dure.runtime.peer;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Decides whether a leader's epoch is still the latest, as in Raft's read index. The leader of a
 * partition or of the metadata may have been replaced while it was paused or partitioned.
 *
 * <p>An election needs a response from at least one member of every commit quorum. If such a quorum
 * has adopted no newer epoch after a read began, no other leader can have served later records.
 */
public final class EpochTally {
  private final int epoch;
  private final Consumer<Boolean> done;
  private int missing;
  private int pending;
  private boolean isDecided;

  /**
   * @param members the number of responses that will be counted
   * @param done receives the result once, as soon as it is certain
   */
  public EpochTally(int epoch, int members, int quorum, Consumer<Boolean> done) {
    this.epoch = epoch;
    this.pending = members;
    this.missing = quorum;
    this.done = done;
  }

  /** Counts the epoch that a member has adopted, which is empty if it has not reported one. */
  public void count(Optional<Integer> adopted) {
    pending--;
    if (adopted.filter(it -> it <= epoch).isPresent()) {
      missing--;
    }
    if (!isDecided && (missing <= 0 || pending < missing)) {
      isDecided = true;
      done.accept(missing <= 0);
    }
  }
}
