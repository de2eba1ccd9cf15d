/**
 * Consumer groups and their committed offsets. Groups of the classic protocol are here, those of
 * KIP-848 in {@link io.dure.group.consumer}. {@link io.dure.group.Conversion} converts between
 * them, and {@link io.dure.group.ClassicBridge} serves classic members in a group of the new
 * protocol.
 *
 * <p>{@link io.dure.group.GroupShard} holds the groups of one partition of {@code
 * __consumer_offsets}. A {@link io.dure.group.GroupCommand} goes in; a {@link
 * io.dure.coordinator.Decision} comes out: records to append to that partition, and replies that
 * may be sent once everything appended is committed. Replaying the records restores the state. The
 * records are in Kafka's format ({@link io.dure.group.RecordCodec}), so Kafka's tools can read
 * them.
 *
 * <p>There are two kinds of state. Durable state (generation, members and assignments of a stable
 * group, offsets) changes only in {@code apply}. Waiting requests and session deadlines are in
 * memory only, and a new coordinator starts them anew, as in Kafka.
 *
 * <p>Offsets that a producer commits in a transaction are pending in {@link
 * io.dure.group.GroupOffsets} until the transaction's marker is in the log.
 */
@NullMarked
package io.dure.group;

import org.jspecify.annotations.NullMarked;
