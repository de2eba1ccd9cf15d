package io.dure.log.segment;

import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** A segment file whose recent direct writes are read from the memory of this process. */
public interface TailCachedFile extends DiskFile {
  /** Returns whether all bytes of a range are currently read from that memory. */
  boolean holds(long position, long count);

  /**
   * Passes a view of the next bytes in that memory to {@code reader}, up to {@code limit} at most.
   * The view is valid during the call. Returns false if the byte at {@code position} is not there.
   */
  boolean lend(long position, long limit, Consumer<ByteBuffer> reader);
}
