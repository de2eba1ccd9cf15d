package io.dure.sim.node;

import io.dure.log.format.BatchBuilder;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Builds batches as idempotent producers send them. */
final class Batches {
  private static final long SENT_AT = 1_700_000_000_000L;
  private static final long DAY_MS = 86_400_000;

  private Batches() {}

  static ByteBuffer of(long producer, int sequence, int records, SimRng rng) {
    var builder = new BatchBuilder();
    for (int i = 0; i < records; i++) {
      // Some values span several sectors, so that a power loss can tear the write.
      byte[] value = new byte[rng.chance(60) ? rng.below(1800) : 8 + rng.below(120)];
      for (int at = 0; at < value.length; at++) {
        value[at] = (byte) rng.below(256);
      }
      builder.add(new byte[] {(byte) rng.below(12)}, Optional.of(value), timestampMs(producer));
    }
    ByteBuffer batch = builder.build();
    batch.putLong(43, producer).putShort(51, (short) 0).putInt(53, sequence);
    var crc = new CRC32C();
    crc.update(batch.slice(21, batch.limit() - 21));
    return batch.putInt(17, (int) crc.getValue());
  }

  /** Returns a producer's timestamp, which is current, two days old, in the future or missing. */
  private static long timestampMs(long producer) {
    return switch (Math.floorMod(producer, 4)) {
      case 0 -> SENT_AT;
      case 1 -> SENT_AT - 2 * DAY_MS;
      case 2 -> SENT_AT + 2 * DAY_MS;
      default -> RecordBatch.NO_TIMESTAMP;
    };
  }

  /** Copies a batch, because the log modifies the buffer that it appends. */
  static ByteBuffer copy(ByteBuffer batch) {
    return ByteBuffer.allocate(batch.limit()).put(batch.duplicate().rewind()).flip();
  }
}
