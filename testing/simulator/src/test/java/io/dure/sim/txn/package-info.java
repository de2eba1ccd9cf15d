/**
 * Simulation of transactions over several partitions: producers and zombies with the same
 * transactional ID, a coordinator (the real {@link io.dure.txn.TxnShard}) and partitions (real logs
 * with their producer tables) that change leaders, and a network that drops, duplicates and delays
 * messages. {@link io.dure.sim.txn.TxnLedger} records the responses that each producer received,
 * and what a read-committed consumer may therefore read.
 */
@NullMarked
package io.dure.sim.txn;

import org.jspecify.annotations.NullMarked;
