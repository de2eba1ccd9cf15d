/**
 * The APIs for transactions and idempotent producers, and the transaction coordinators, one for
 * each partition of {@code __transaction_state} that this node leads.
 */
@NullMarked
package io.dure.broker.txn;

import org.jspecify.annotations.NullMarked;
