package io.dure.group.consumer;

import io.dure.memory.MemoryBudget;

/**
 * The inputs to a decision other than the group's state: the group's effective settings, the
 * cluster's topics, and the limits shared by all groups in the shard.
 */
public record GroupEnvironment(
    ConsumerSettings settings, Topics topics, TopicRefresh refresh, MemoryBudget memory) {}
