package io.dure.base;

/**
 * Reads how replicas store and send the last epoch that they joined: as its number, -1 if there is
 * none, and {@link #INCOMPLETE} or less if the replica is incomplete. Stateless.
 */
public final class JoinedEpoch {
  /** Of an incomplete replica that does not know how far it was. */
  public static final int INCOMPLETE = -2;

  private JoinedEpoch() {}

  public static boolean isIncomplete(int joinedEpoch) {
    return joinedEpoch <= INCOMPLETE;
  }

  /** The epoch itself, also of an incomplete replica; -1 if none is known. */
  public static int last(int joinedEpoch) {
    return isIncomplete(joinedEpoch) ? INCOMPLETE - 1 - joinedEpoch : joinedEpoch;
  }

  /** What tells that the replica is incomplete, and {@code last} the last epoch that it joined. */
  public static int ofIncomplete(int last) {
    return INCOMPLETE - 1 - last;
  }
}
