/**
 * Consumer groups of the new protocol (KIP-848). The coordinator assigns partitions; members report
 * what they own, and revoke partitions before another member gets them.
 *
 * <p>{@link io.dure.group.consumer.ConsumerGroup} is the durable state and changes only by {@link
 * io.dure.group.consumer.ConsumerRecord}s. A {@link io.dure.group.consumer.HeartbeatRequest} goes
 * to {@link io.dure.group.consumer.Heartbeats}, which updates the group's epoch, its target
 * assignment ({@link io.dure.group.consumer.TargetAssignments}) and the member's current assignment
 * ({@link io.dure.group.consumer.Reconciliation}). Three epochs follow one another: the group's
 * (something changed), the target's (partitions were assigned for it), and the member's (it holds
 * no partition that this target does not give it).
 *
 * <p>The safety rule: a partition is given to a member only when no other member holds it. A member
 * holds a partition until it has reported that it no longer owns it, has left, or is fenced.
 */
@NullMarked
package io.dure.group.consumer;

import org.jspecify.annotations.NullMarked;
