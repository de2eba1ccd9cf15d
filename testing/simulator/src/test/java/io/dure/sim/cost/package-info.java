/**
 * Counts the disk work of requests and background tasks with small and large logs.
 *
 * <p>{@code CostTest} runs scripts on complete brokers with one log, with ten times as many
 * segments, and with segments ten times as large. The logs have plain records, no timestamps,
 * aborted transactions, or one transaction that spans the log. Each request or background task is a
 * step, which begins with an empty page cache. The disk counts its operations, bytes, listed
 * entries, uncached reads, freed bytes, descriptors and space, in total and for each turn of an
 * event loop.
 *
 * <p>A step fails if a count more than doubles, beyond a small margin, or if an event loop reads
 * from the device. It declares each exception as an {@code Allowance}, such as a total that grows
 * with the records to be copied. The bytes of recovery points, which list every segment, the one
 * read of {@code leader-epochs} at the first append, and that of the last block of a log that
 * enters the tail cache are not counted. With the long transaction, only turns are compared. A
 * failure shows both counts, and for a turn also a stack trace.
 *
 * <p>Every row of the table of operations needs a step. Requests for SASL, tokens and CAs are only
 * rejected here, and the four that the server's console handles are not sent. Commands and console
 * pages do not run either: {@code ArchitectureTest} checks that they reach logs only through
 * requests and counted calls. {@code ./dev test --slow} runs a sample, and {@code ./dev test
 * -Dtest=CostTest} all scripts. Heap and CPU time are not counted.
 */
@NullMarked
package io.dure.sim.cost;

import org.jspecify.annotations.NullMarked;
