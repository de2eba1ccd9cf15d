package io.dure.net;

/**
 * Limits of the frames that one connection receives.
 *
 * @param frameBytes size of the largest frame
 * @param memory shared with other connections
 */
record FrameLimits(int frameBytes, RequestMemory memory) {}
