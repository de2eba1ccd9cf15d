/**
 * The APIs of transactions and idempotent producers, and the coordinators behind them: one for each
 * partition of {@code __transaction_state} that this node leads.
 */
@NullMarked
package io.dure.broker.txn;

import org.jspecify.annotations.NullMarked;
