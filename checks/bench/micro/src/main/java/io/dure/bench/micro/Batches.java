package io.dure.bench.micro;

import io.dure.log.format.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Record batches as producers send them. */
final class Batches {
  private static final int RECORD_BYTES = 100;

  private Batches() {}

  /** A batch of records of 100 bytes, with about so many bytes in all. */
  static ByteBuffer of(int bytes) {
    var builder = new BatchBuilder();
    for (int i = 0; i < Math.max(1, bytes / RECORD_BYTES); i++) {
      builder.add(Optional.empty(), Optional.of(new byte[RECORD_BYTES]), i);
    }
    return builder.build();
  }
}
