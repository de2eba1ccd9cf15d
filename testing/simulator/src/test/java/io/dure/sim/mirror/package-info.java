/**
 * A mirror on complete nodes, which copies from a simulated Kafka cluster while both have faults.
 *
 * <p>The classes whose names begin with {@code Source} are that cluster. {@code Copies} follows the
 * committed metadata and logs, and the rules compare them with everything the source has written.
 *
 * <p>The source is a model of one to three Kafka brokers in the protocol versions of 4.4 or 2.8,
 * with fetch sessions, transactions, compaction, truncation, elections and corrupt bytes. These
 * behaviors make it look complete or unchanged although it is not:
 *
 * <ul>
 *   <li>{@code QUOTAS}: A throttled fetch returns no partitions.
 *   <li>{@code POLICY_CHANGES}: Topics change their compaction and retention.
 *   <li>{@code END_GAPS}: A compacted log has no batch at its last offsets.
 *   <li>{@code DENIALS}: A topic, its settings, a group or the ACLs are denied, or silently
 *       omitted.
 *   <li>{@code RESTORES}: A partition loses its last batches, and gets others in the same epoch.
 *   <li>{@code PENDING_OFFSETS}: A transaction without records holds a group's offset.
 *   <li>{@code LOCAL_COMMITS}: A group commits later offsets on the copy.
 *   <li>{@code RECREATIONS}: A topic is recreated just before a request by name.
 * </ul>
 *
 * <p>The source also deletes the offsets of groups and the state of queues, and leaves a
 * transaction hanging.
 *
 * <p>An operator pauses, repairs, promotes and fails over topics, and local clients try to change
 * them. Afterward, the remaining switches must complete, and the invariants must hold. A rule is
 * waived only for a difference that the operator has accepted and that the mirror still reports.
 * {@code ./dev soak} fails if a counted case is never reached, or if no promotion completes under
 * one of these behaviors.
 *
 * <p>The level omits sockets, TLS, SASL, admin requests, local transactions, the rate limit,
 * oversized fetches, clock skew, and faults that may lose committed records in Dure. The source has
 * no old message formats, deposed leaders that respond, receding log start offsets, muted
 * connections or stale settings, and no other cluster takes its address. It denies one permission
 * at a time, and recreates only topics with IDs. Its restores break every connection, keep leader
 * epochs and group offsets, and reuse no epochs in compacted topics, where the mirror cannot always
 * detect this. Verification is not checked for a topic that has stopped being compacted, because
 * each side keeps different old values.
 */
@NullMarked
package io.dure.sim.mirror;

import org.jspecify.annotations.NullMarked;
