/**
 * A pure planner of where replicas and leaders should be. It takes the image of the cluster and
 * returns moves with their reasons. It has no state: after a plan was carried out in part, the next
 * one is made from the layout at that time.
 *
 * <p>Start reading at {@link io.dure.balance.Planner}.
 */
@NullMarked
package io.dure.balance;

import org.jspecify.annotations.NullMarked;
