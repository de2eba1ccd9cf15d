/**
 * Decides when a record of a log is durable, and whether a replica is complete after a restart. The
 * entry points are {@link io.dure.durability.Durability} and {@link
 * io.dure.durability.Completeness}.
 *
 * <p>This is a protocol core: it has no threads, clocks or files. {@code runtime.durability} runs
 * its effects and contains the journal.
 */
package io.dure.durability;
