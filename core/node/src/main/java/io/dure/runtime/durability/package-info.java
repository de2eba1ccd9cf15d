/**
 * Runs the durability state machine of each log ({@link
 * io.dure.runtime.durability.DurabilityHost}), opens logs after a clean or unclean shutdown ({@link
 * io.dure.runtime.durability.LogOpener}), and contains the node's {@link
 * io.dure.runtime.durability.Journal}.
 */
package io.dure.runtime.durability;
