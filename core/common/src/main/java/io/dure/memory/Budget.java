package io.dure.memory;

import java.util.Locale;

/** The memory budgets of a broker, each with its percentage of the heap. */
public enum Budget {
  /** Requests that are being read or processed. */
  REQUESTS(15, false, "Send fewer or smaller requests at a time"),
  /** Responses that clients have not read yet. */
  RESPONSES(4, false, "Request less data at a time"),
  /** The sequence numbers of idempotent and transactional producers, in all partitions. */
  PRODUCERS(9, true, "Reuse producers instead of creating one for each record"),
  /** Consumer groups and share groups, with their members, offsets and stored delivery state. */
  GROUPS(30, true, "Delete unused groups (dure group delete)"),
  /** The share-partitions of which this broker is the leader, and their pending records. */
  QUEUES(6, true, "Use fewer share groups or partitions, add brokers"),
  /** Transactional IDs and their transactions. */
  TRANSACTIONS(4, true, "Use fewer transactional IDs at a time"),
  /** Incremental fetch sessions and share sessions. */
  FETCH_SESSIONS(3, true, "Close unused consumers"),
  /** Records that were fetched from the source of a mirror and are not yet committed. */
  MIRRORS(3, false, "Run fewer mirrors at a time"),
  /** Responses that are being received from the sources of mirrors. */
  MIRROR_BUFFERS(2, false, "Run fewer mirrors at a time"),
  /** Records that were read from a backup, and are not yet committed or sent. */
  BACKUP(2, false, "Restore or verify fewer backups at a time"),

  /** Cached pages of index files, and the descriptions of closed segments. */
  INDEXES(3, false, "Increase segment.bytes and segment.ms, so that the logs have fewer segments"),

  /** Records that the console reads and decodes. */
  CONSOLE(3, false, "Read fewer records in the console at a time"),
  /** The table of clients. */
  CLIENTS(0.8, false, "Use fewer client IDs"),
  /**
   * The schema registry. Most brokers do not serve it, so it adds nothing to the total of the
   * long-lived state, and uses what the other budgets leave free.
   */
  REGISTRY(20, true, "Delete unused schemas permanently"),
  /** Topics, configurations, ACLs, users and quotas. */
  METADATA(12, true, "Delete unused topics, configurations, ACLs, users or quotas");

  final double percent;

  /** Whether the budget holds long-lived state, as opposed to buffers that are soon released. */
  final boolean isState;

  private final String advice;

  Budget(double percent, boolean isState, String advice) {
    this.percent = percent;
    this.isState = isState;
    this.advice = advice;
  }

  /** Returns what an operator can do if the budget is exhausted. */
  public String advice() {
    return advice + ", or increase the heap size of all brokers (docs/reference/limits.md).";
  }

  /** Returns the name used in metrics and messages, such as {@code fetch_sessions}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
