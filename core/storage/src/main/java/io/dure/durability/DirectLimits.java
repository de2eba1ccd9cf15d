package io.dure.durability;

/**
 * The limits that decide which logs use {@link Mode.Direct}. A <em>round</em> is a flush or a
 * journal write that makes appends of the log durable.
 *
 * @param rounds the maximum number of rounds after which a log reconsiders its mode
 * @param roundBytes the average size of a round from which writing each byte twice costs more than
 *     flushing the log in every round. A log leaves the mode below half of this size
 */
public record DirectLimits(int rounds, int roundBytes) {}
