package io.dure.rpc;

import io.dure.base.PartitionId;

/** Identifies a share-partition: one partition as consumed by one share group. */
public record ShareKey(String groupId, PartitionId partition) {}
