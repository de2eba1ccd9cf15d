package io.dure.log.format;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Encodes and decodes transaction markers in Kafka's format: a batch of one record, whose key is a
 * version and a type (0 abort, 1 commit) and whose value is a version and the coordinator's epoch.
 */
public final class ControlBatch {
  private static final short VERSION = 0;
  private static final short ABORT = 0;
  private static final short COMMIT = 1;
  private static final int KEY_BYTES = 4;
  private static final int VALUE_BYTES = 6;
  private static final int NO_SEQUENCE = -1;

  private ControlBatch() {}

  /** Encodes a marker as a batch, ready to be appended. */
  public static ByteBuffer of(TxnMarker marker, long wallMs) {
    byte[] key = new byte[KEY_BYTES];
    ByteBuffer.wrap(key).putShort(VERSION).putShort(marker.commit() ? COMMIT : ABORT);
    byte[] value = new byte[VALUE_BYTES];
    ByteBuffer.wrap(value).putShort(VERSION).putInt(marker.coordinatorEpoch());
    return new BatchBuilder()
        .add(key, Optional.of(value), wallMs)
        .buildMarker(marker.producerId(), marker.producerEpoch(), NO_SEQUENCE);
  }

  /**
   * Decodes the marker in the control batch at {@code at}. Returns empty for other types of control
   * batches.
   */
  public static Optional<TxnMarker> marker(ByteBuffer bytes, int at) {
    if (BatchFormat.count(bytes, at) < 1) {
      return Optional.empty();
    }
    ByteBuffer record =
        bytes.slice(at, Math.clamp(BatchFormat.sizeBytes(bytes, at), 0, bytes.limit() - at));
    try {
      ByteUtils.readVarint(record.position(BatchFormat.HEADER_BYTES)); // length
      record.get(); // attributes
      ByteUtils.readVarlong(record); // timestamp
      ByteUtils.readVarint(record); // offset
      short type = field(record).getShort(Short.BYTES);
      int coordinatorEpoch = field(record).getInt(Short.BYTES);
      return type != ABORT && type != COMMIT
          ? Optional.empty()
          : Optional.of(
              new TxnMarker(
                  BatchFormat.producerId(bytes, at),
                  BatchFormat.producerEpoch(bytes, at),
                  coordinatorEpoch,
                  type == COMMIT,
                  (short) 0));
    } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Reads a key or a value. */
  private static ByteBuffer field(ByteBuffer record) {
    int length = ByteUtils.readVarint(record);
    ByteBuffer field = record.slice(record.position(), length);
    record.position(record.position() + length);
    return field;
  }
}
