package io.dure.rpc;

import java.nio.ByteBuffer;

/**
 * The pending records of a share-partition from offset {@code from} (inclusive) to {@code to}
 * (exclusive). Only the partition leader interprets {@code entries}.
 */
public record SharePage(long from, long to, ByteBuffer entries) {}
