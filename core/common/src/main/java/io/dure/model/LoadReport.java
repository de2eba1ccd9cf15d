package io.dure.model;

import io.dure.base.PartitionId;
import io.dure.codec.Tag;

/**
 * The size and traffic of one replica.
 *
 * @param bytesPerSecond the recent average write rate
 * @param fetchedBytesPerSecond the average rate at which consumers and queues read from the leader
 * @param fetchWindowMs the time over which that average was taken, which is short for a new leader
 * @param isWrittenSteadily whether writes have lasted for a minute, and continue
 * @param leaderKeptMs the time for which traffic must not change the preferred leader again.
 *     Followers report it too, so that it outlasts the controller and the leader
 */
public record LoadReport(
    PartitionId partition,
    long bytes,
    long bytesPerSecond,
    @Tag(0) long fetchedBytesPerSecond,
    @Tag(1) int fetchWindowMs,
    @Tag(2) boolean isWrittenSteadily,
    @Tag(3) int leaderKeptMs) {}
