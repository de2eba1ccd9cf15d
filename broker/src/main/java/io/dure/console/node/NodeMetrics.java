package io.dure.console.node;

import io.dure.base.Latencies;
import java.util.Map;

/**
 * The metrics of a node at one moment. Counters begin at 0 when the node starts.
 *
 * @param requests by kind of request, in display order
 * @param connections open client connections
 * @param replicas replicas on this node
 * @param records appended for producers by this node as leader; {@code recordBytes} likewise
 * @param refused batches of producers that were refused
 * @param readBytes read for consumers
 * @param commits times from an append to its commit by a majority
 * @param flushesWaiting flushes that wait for a flush thread
 * @param tasksWaiting tasks in the mailboxes of the event loops
 * @param peerBytes waiting to be sent to other nodes
 */
public record NodeMetrics(
    Map<String, Latencies> requests,
    long inBytes,
    long outBytes,
    int connections,
    int replicas,
    long records,
    long recordBytes,
    long refused,
    long readBytes,
    Scrub scrub,
    Latencies commits,
    Latencies flushes,
    int flushesWaiting,
    int tasksWaiting,
    long peerBytes) {
  /**
   * The results of scrubbing, which reads all stored records again.
   *
   * @param damages ranges of logs that did not read as they were written
   * @param mended those of them that were copied from another replica
   */
  public record Scrub(long readBytes, long damages, long mended) {}
}
