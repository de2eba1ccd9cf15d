package io.dure.base;

/**
 * The encoding with which replicas store and send the last epoch that they joined: the epoch
 * itself, -1 for none, or a value of at most {@link #INCOMPLETE} if the replica is incomplete.
 * Stateless.
 */
public final class JoinedEpoch {
  /** Marks an incomplete replica whose last joined epoch is unknown. */
  public static final int INCOMPLETE = -2;

  private JoinedEpoch() {}

  public static boolean isIncomplete(int joinedEpoch) {
    return joinedEpoch <= INCOMPLETE;
  }

  /** Returns the last joined epoch, even for an incomplete replica, or -1 if it is unknown. */
  public static int last(int joinedEpoch) {
    return isIncomplete(joinedEpoch) ? INCOMPLETE - 1 - joinedEpoch : joinedEpoch;
  }

  /** Returns the encoding for an incomplete replica whose last joined epoch is {@code last}. */
  public static int ofIncomplete(int last) {
    return INCOMPLETE - 1 - last;
  }
}
