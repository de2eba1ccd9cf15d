/**
 * Consumer groups that use the KIP-848 protocol. The coordinator assigns partitions; members report
 * the partitions that they own, and revoke a partition before it is assigned to another member.
 *
 * <p>{@link io.dure.group.consumer.ConsumerGroup} is the durable state and changes only through
 * {@link io.dure.group.consumer.ConsumerRecord}s. A {@link io.dure.group.consumer.HeartbeatRequest}
 * is handled by {@link io.dure.group.consumer.Heartbeats}, which updates the group's epoch, its
 * target assignment ({@link io.dure.group.consumer.TargetAssignments}) and the member's current
 * assignment ({@link io.dure.group.member.Reconciliation}). Three epochs advance in order: the
 * group epoch (the group changed), the target assignment epoch (partitions were assigned for that
 * change), and the member epoch (the member owns no partition outside that target assignment).
 *
 * <p>The safety rule is that a partition is assigned to a member only when no other member owns it.
 * A member owns a partition until it reports that it has revoked it, leaves, or is fenced.
 */
@NullMarked
package io.dure.group.consumer;

import org.jspecify.annotations.NullMarked;
