/**
 * A pure planner for the placement of replicas and leaders. It takes the cluster image and returns
 * moves with their reasons. It is stateless: after a plan has been partly executed, the next plan
 * is computed from the layout at that time.
 *
 * <p>The entry point is {@link io.dure.balance.Planner}.
 */
@NullMarked
package io.dure.balance;

import org.jspecify.annotations.NullMarked;
