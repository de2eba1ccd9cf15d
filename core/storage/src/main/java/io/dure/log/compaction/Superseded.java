package io.dure.log.compaction;

import io.dure.log.format.ByteSink;

/** Tests whether a later record has the same key. The records must be passed in order. */
interface Superseded {
  /** Returns the receiver of the next record's key. */
  default ByteSink beginKey() {
    return ByteSink.DISCARD;
  }

  /** Tests the record whose key was passed last. */
  boolean test(long offset);
}
