package io.dure.base;

import java.util.Collection;

/**
 * The degree to which an election can rely on a replica's response. A replica that restarted after
 * an unclean shutdown may have lost acknowledged records without any trace on its disk: the disk
 * may be a snapshot of the running broker, or its last writes may be damaged.
 */
public enum Assurance {
  /** The replica is known to have lost data, or its disk has failed. */
  INCOMPLETE,
  /** The process started after an unclean shutdown, and no leader has matched the replica since. */
  UNVERIFIED,
  /** The replica has all records that it acknowledged, but it may have missed later ones. */
  INTACT,
  /**
   * A leader has matched the replica in the running process, which has stayed in contact with the
   * cluster. The replica is a witness: the others cannot have advanced without it.
   */
  CURRENT;

  /**
   * Returns whether an election should wait for another voter. A committed record is guaranteed to
   * be on only one replica of a bare majority. If that replica is unverified, the election could
   * lose the record; any further response removes the dependence on a single disk.
   *
   * @param responses the responses received so far
   * @param needed the number of responses that decide the election
   * @param voters the total number of voters
   */
  public static boolean requiresWait(Collection<Assurance> responses, int needed, int voters) {
    return responses.size() == needed
        && needed < voters
        && responses.contains(UNVERIFIED)
        && !responses.contains(CURRENT);
  }
}
