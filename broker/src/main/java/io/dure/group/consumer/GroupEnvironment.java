package io.dure.group.consumer;

import io.dure.base.MemoryAllowance;

/**
 * The inputs of a decision beside the group's state: the group's effective settings, the cluster's
 * topics, and the limits that all groups of the shard share.
 */
public record GroupEnvironment(
    ConsumerSettings settings, Topics topics, TopicRefresh refresh, MemoryAllowance memory) {}
