package io.dure.mirror.core;

import java.nio.ByteBuffer;

/**
 * The source's response for one partition.
 *
 * @param batches the last batch may be incomplete
 * @param sentWallMs the wall-clock time of the request
 */
public record Fetched(
    ByteBuffer batches, long logStart, long highWatermark, long sentWallMs, long receivedWallMs) {}
