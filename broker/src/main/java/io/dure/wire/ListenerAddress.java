package io.dure.wire;

import io.dure.base.Endpoint;

/**
 * Where clients reach one listener of a node.
 *
 * @param name the listener's name, the same on every node
 */
public record ListenerAddress(String name, Endpoint address) {}
