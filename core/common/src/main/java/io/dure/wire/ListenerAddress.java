package io.dure.wire;

import io.dure.base.Endpoint;

/**
 * The address at which clients reach one of a node's listeners.
 *
 * @param name the listener name, which is the same on every node
 */
public record ListenerAddress(String name, Endpoint address) {}
