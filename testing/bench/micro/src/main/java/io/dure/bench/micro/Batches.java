package io.dure.bench.micro;

import io.dure.log.format.BatchBuilder;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Builds record batches like those that producers send. */
final class Batches {
  private static final int RECORD_BYTES = 100;

  private Batches() {}

  /** Returns a batch of 100-byte records with approximately the given total size. */
  static ByteBuffer of(int bytes) {
    var builder = new BatchBuilder();
    for (int i = 0; i < Math.max(1, bytes / RECORD_BYTES); i++) {
      builder.add(Optional.empty(), Optional.of(new byte[RECORD_BYTES]), i);
    }
    return builder.build();
  }
}
