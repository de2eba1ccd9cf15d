package io.dure.broker.coordinator;

import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;

/** The rules for appending the records of a coordinator. */
final class CoordinatorAppends {
  /** Records are appended in batches of about this size. */
  private static final int BATCH_BYTES = 512 * 1024;

  private CoordinatorAppends() {}

  /**
   * Divides records into batches. A tombstone stays with a value that directly precedes it, so that
   * the two move a value to another key atomically.
   */
  static List<List<KeyValue>> batches(List<KeyValue> records) {
    List<List<KeyValue>> batches = new ArrayList<>();
    List<KeyValue> batch = new ArrayList<>();
    int sizeBytes = 0;
    for (KeyValue entry : records) {
      int entryBytes = entry.key().length + entry.value().map(v -> v.length).orElse(0);
      if (!batch.isEmpty()
          && sizeBytes + entryBytes > BATCH_BYTES
          && (entry.value().isPresent() || batch.getLast().value().isEmpty())) {
        batches.add(batch);
        batch = new ArrayList<>();
        sizeBytes = 0;
      }
      batch.add(entry);
      sizeBytes += entryBytes;
    }
    if (!batch.isEmpty()) {
      batches.add(batch);
    }
    return batches;
  }

  /**
   * Maps an append error to an error that group members and producers expect, as Kafka's
   * coordinator does.
   */
  static WireError toCoordinatorError(WireError error) {
    return switch (error) {
      case NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, KAFKA_STORAGE_ERROR ->
          WireError.NOT_COORDINATOR;
      case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_RECORD, CORRUPT_MESSAGE ->
          WireError.UNKNOWN_SERVER_ERROR;
      default -> WireError.COORDINATOR_NOT_AVAILABLE;
    };
  }
}
