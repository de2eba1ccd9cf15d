package io.dure.runtime.metadata;

import io.dure.base.DiskException;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.LogRecord;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.format.MetadataCodec;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.Consumer;

/** Applies records of the metadata log to an image. Stateless. */
final class MetadataReplay {
  private static final int READ_BYTES = 1 << 20;

  /** A read returns at least one batch, whatever its limit. */
  private static final int ONE_BATCH = 1;

  private MetadataReplay() {}

  /**
   * The result of a replay.
   *
   * @param obstacle the reason why {@code image} ends before the log; empty if it has all records
   */
  record Replayed(ClusterImage image, Optional<String> obstacle) {}

  /** Applies the records of {@code log} that follow {@code snapshot}, as far as they are intact. */
  static Replayed replay(PartitionLog log, ClusterImage snapshot) {
    if (snapshot.endOffset() < log.startOffset()) {
      return new Replayed(
          snapshot,
          Optional.of(
              "the snapshot of the records before offset %d is missing or corrupt"
                  .formatted(log.startOffset())));
    }
    ClusterImage image = snapshot;
    int maxBytes = READ_BYTES;
    while (image.endOffset() < log.endOffset()) {
      try {
        image = apply(image, log.readSpan(image.endOffset(), maxBytes, log.endOffset()), _ -> {});
      } catch (DiskException e) {
        if (!e.isCorrupt()) {
          throw e;
        }
        if (maxBytes == ONE_BATCH) {
          return new Replayed(
              image,
              Optional.of(
                  "the records from offset %d on cannot be used: %s"
                      .formatted(image.endOffset(), e.getMessage())));
        }
        maxBytes = ONE_BATCH;
      }
    }
    return new Replayed(image, Optional.empty());
  }

  /** Applies the records that follow {@code image}, and passes each of them to {@code seen}. */
  static ClusterImage apply(ClusterImage image, BatchSpan span, Consumer<MetadataRecord> seen) {
    var records = new ArrayList<MetadataRecord>();
    for (LogRecord record : LogRecord.in(span.bytes())) {
      records.add(MetadataCodec.decode(record.value().orElseThrow()));
    }
    records.forEach(seen);
    return image.apply(records, span.end());
  }
}
