package io.dure.sim.history;

import io.dure.log.PartitionLog;
import java.util.List;

/**
 * The time between two phases, in which no client writes.
 *
 * @param logs the logs that had all committed records in their files when it began
 */
record Pause(long fromMs, long untilMs, List<PartitionLog> logs) {
  /** Returns a time that is not before a replica's last write of an entry. */
  long latestWriteMs(Run run, Replica replica, Entry entry) {
    if (!logs.contains(replica.log()) || entry.committedMs() > fromMs) {
      return run.wallMs();
    }
    // Recovery and replication write the records again.
    return fromMs;
  }
}
