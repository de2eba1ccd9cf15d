/**
 * The coordinator's part of share groups (KIP-932): their members, and the delivery state that the
 * partition leaders store. {@link io.dure.group.share.ShareGroups} is the entry point, and is
 * confined to its {@link io.dure.group.GroupShard}.
 *
 * <p>Every member is assigned all partitions of its subscribed topics, so no assignment is stored.
 * Durable state is the last value of each record key and nothing else, so a compacted log gives the
 * same state in any order.
 */
@NullMarked
package io.dure.group.share;

import org.jspecify.annotations.NullMarked;
