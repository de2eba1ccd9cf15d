/**
 * Consumer groups and their committed offsets. This package implements classic groups; KIP-848
 * groups are in {@link io.dure.group.consumer}. {@link io.dure.group.Conversion} converts between
 * the two, and {@link io.dure.group.ClassicBridge} serves classic members of a KIP-848 group. Share
 * groups are in {@link io.dure.group.share}, and streams groups in {@link io.dure.group.streams}.
 *
 * <p>{@link io.dure.group.GroupShard} holds the groups in one partition of {@code
 * __consumer_offsets}. It turns a {@link io.dure.group.GroupCommand} into a {@link
 * io.dure.coordinator.Decision}: records to append to that partition, and replies that may be sent
 * once all appended records are committed. Replaying the records restores the state. Except for
 * share groups, the records use Kafka's format ({@link io.dure.group.RecordCodec}), so Kafka's
 * tools can read them.
 *
 * <p>There are two kinds of state. Durable state (the generation, members and assignments of a
 * stable group, and offsets) changes only in {@code apply}. Pending requests and session deadlines
 * are kept only in memory and, as in Kafka, are reset when a new coordinator takes over.
 *
 * <p>Offsets that a producer commits in a transaction remain pending in {@link
 * io.dure.group.GroupOffsets} until the transaction's marker is in the log.
 */
@NullMarked
package io.dure.group;

import org.jspecify.annotations.NullMarked;
