package io.dure.runtime.metadata;

import io.dure.log.PartitionLog;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.LogRecord;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.format.MetadataCodec;
import java.util.ArrayList;
import java.util.function.Consumer;

/** Applies records of the metadata log to an image. Stateless. */
final class MetadataReplay {
  private static final int READ_BYTES = 1 << 20;

  private MetadataReplay() {}

  /**
   * Applies the records of {@code log} from the end of {@code image} to {@code upTo} (exclusive).
   */
  static ClusterImage replay(PartitionLog log, ClusterImage image, long upTo) {
    ClusterImage newer = image;
    while (newer.endOffset() < upTo) {
      newer = apply(newer, log.readSpan(newer.endOffset(), READ_BYTES, upTo), _ -> {});
    }
    return newer;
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
