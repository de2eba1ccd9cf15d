package io.dure.rpc;

/**
 * Offsets that a replica cannot read from its disk, and has not repaired yet.
 *
 * @param end exclusive
 * @param isOnLeader whether the replica leads, so that consumers and followers stop at the range
 */
public record CorruptRange(
    String topic, int partition, long from, long end, String cause, boolean isOnLeader) {}
