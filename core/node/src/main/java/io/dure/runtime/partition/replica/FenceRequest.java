package io.dure.runtime.partition.replica;

import io.dure.base.NodeId;

/** The sender of a fence request. */
public record FenceRequest(NodeId controller, int controllerEpoch) {}
