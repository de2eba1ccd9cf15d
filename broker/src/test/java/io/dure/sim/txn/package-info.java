/**
 * Simulation of transactions over several partitions: producers and zombies with the same
 * transactional id, a coordinator (the real {@link io.dure.txn.TxnShard}) and partitions (real logs
 * with their producer tables) that change leaders, and a network that loses, repeats and delays
 * messages. {@link io.dure.sim.txn.TxnLedger} records what each producer was answered, and what a
 * reader of committed transactions may therefore see.
 */
@NullMarked
package io.dure.sim.txn;

import org.jspecify.annotations.NullMarked;
