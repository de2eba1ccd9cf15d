package io.dure.net;

/**
 * The limits for the frames that a connection receives.
 *
 * @param frameBytes the maximum frame size
 * @param memory the memory pool, shared with other connections
 */
public record FrameLimits(int frameBytes, RequestMemory memory) {}
