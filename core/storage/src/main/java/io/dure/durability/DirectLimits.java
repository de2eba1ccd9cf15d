package io.dure.durability;

/**
 * The limits that decide which logs use {@link Mode.Direct}. A <em>round</em> is a flush or a
 * journal write that makes appends of the log durable.
 *
 * @param rounds the number of rounds over which a log averages its waiting bytes
 * @param waitingBytes the average from which the log writes directly. It stops below half of this
 */
public record DirectLimits(int rounds, int waitingBytes) {}
