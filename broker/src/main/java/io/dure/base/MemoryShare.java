package io.dure.base;

import java.util.Locale;

/** The kinds of data whose size is determined by clients. Each has a share of the heap. */
public enum MemoryShare {
  /** Requests that are being read or processed. */
  REQUESTS(15),
  /** Responses that clients have not read yet. */
  RESPONSES(6),
  /** The sequence numbers of idempotent and transactional producers, in all partitions. */
  PRODUCERS(9),
  /** Consumer groups, their members and their offsets. */
  GROUPS(30),
  /** The pending records of share groups, on the leaders of their partitions. */
  QUEUES(6),
  /** Transactional IDs and their transactions. */
  TRANSACTIONS(4),
  /** Incremental fetch sessions. */
  FETCH_SESSIONS(3),
  /** Records that were fetched from the source of a mirror and are not yet committed. */
  MIRRORS(4),
  /** Topics, configurations, ACLs, users and quotas. */
  METADATA(12);

  private final int percent;

  MemoryShare(int percent) {
    this.percent = percent;
  }

  /** Returns the default size of the share as a percentage of the heap. */
  public int percent() {
    return percent;
  }

  /** Returns the name used in metrics and messages, such as {@code fetch_sessions}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
