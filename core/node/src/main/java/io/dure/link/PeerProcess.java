package io.dure.link;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import java.util.UUID;

/**
 * A process of another broker, as its hello describes it.
 *
 * @param endpoint the address that it advertises
 */
public record PeerProcess(NodeId node, UUID process, Endpoint endpoint) {}
