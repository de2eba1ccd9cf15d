package io.dure.console.node;

import io.dure.base.Latencies;
import io.dure.rpc.CompactionBacklog;
import java.util.Map;

/**
 * A snapshot of a broker's metrics. Counters start at 0 at startup.
 *
 * @param requests the latencies by request type, in display order
 * @param connections the number of open client connections
 * @param rejectedConnections the number of connections closed because of a connection limit
 * @param delayedConnections the number of connections delayed by a connection rate
 * @param replicas the number of replicas on this broker
 * @param records the records appended for producers as leader; {@code recordBytes} is their size
 * @param rejected the number of rejected producer batches
 * @param readBytes the bytes read for consumers
 * @param commits the latencies from an append to its commit by a majority
 * @param directLogs the number of logs whose appends bypass the page cache
 * @param tailCacheBytes the memory for the recent records of those logs
 * @param flushesWaiting the number of flushes waiting for a flush thread
 * @param tasksWaiting the number of tasks in the mailboxes of the event loops
 * @param peerBytes the bytes queued for other brokers
 * @param withdrawals the number of withdrawals because of a stalled event loop or disk
 * @param droppedLogLines the number of log lines dropped because the log's output was blocked
 */
public record NodeMetrics(
    Map<String, Latencies> requests,
    long inBytes,
    long outBytes,
    int connections,
    long rejectedConnections,
    long delayedConnections,
    int replicas,
    long records,
    long recordBytes,
    long rejected,
    long readBytes,
    Scrub scrub,
    CompactionBacklog compaction,
    Latencies commits,
    Latencies flushes,
    int directLogs,
    long tailCacheBytes,
    int flushesWaiting,
    int tasksWaiting,
    long peerBytes,
    long withdrawals,
    long droppedLogLines) {
  /**
   * The results of scrubbing, which rereads all stored records.
   *
   * @param damages the number of corrupt log ranges
   * @param repaired the number of corrupt ranges that were repaired from another replica
   */
  public record Scrub(long readBytes, long damages, long repaired) {}
}
