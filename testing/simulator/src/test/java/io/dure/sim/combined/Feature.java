package io.dure.sim.combined;

/** The features of which a run uses a random subset. */
enum Feature {
  /** Counts when a consumer receives the record of a committed transaction. */
  TRANSACTIONS,
  /** Counts when a fetch omits a record that has a later value. */
  COMPACTION,
  /** Counts when a client receives a record that no disk has. */
  TIERING,
  /** Counts when an acknowledgement is confirmed. */
  QUEUES,
  /** Counts when the member of a streams group commits an offset. */
  STREAMS,
  /** Counts when a response has a throttle time. */
  QUOTAS,
  /** Counts when a restore point has records. */
  BACKUPS,
  /** Counts when a standby has copied records. */
  MIRRORS,
  /** Counts when a request of a user without the permission is denied. */
  PERMISSIONS
}
