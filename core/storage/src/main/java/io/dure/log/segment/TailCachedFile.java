package io.dure.log.segment;

import io.dure.base.DiskFile;

/** A segment file whose recent direct writes are read from the memory of this process. */
public interface TailCachedFile extends DiskFile {
  /** Returns whether all bytes of a range are currently read from that memory. */
  boolean holds(long position, long count);
}
