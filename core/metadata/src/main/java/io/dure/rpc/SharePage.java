package io.dure.rpc;

import java.nio.ByteBuffer;

/**
 * The pending records of a share-partition from offset {@code from} (inclusive) to {@code to}
 * (exclusive). Only the partition leader interprets {@code entries}.
 */
public record SharePage(long from, long to, ByteBuffer entries) {
  /** Returns an upper bound of the size in a request. */
  public long sizeBytes() {
    return 3L * Long.BYTES + entries.remaining();
  }

  /** Returns an equal page with a buffer of its own. */
  public SharePage copy() {
    byte[] bytes = new byte[entries.remaining()];
    entries.get(entries.position(), bytes);
    return new SharePage(from, to, ByteBuffer.wrap(bytes));
  }
}
