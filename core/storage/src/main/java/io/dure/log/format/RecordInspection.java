package io.dure.log.format;

import io.dure.log.producer.ProducedBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The result of validating each record of a produced batch, compressed or not, when the topic's
 * settings require it. Keys and values are skipped during decoding to keep memory usage low.
 *
 * @param broken the problem with the batch as a whole, if any
 * @param keyless the zero-based indexes of the first {@value #MAX_LISTED} records without a key
 * @param keylessCount the total number of records without a key
 * @param invalidTimestamps the first {@value #MAX_LISTED} records whose timestamp is out of range
 * @param newestMs the largest timestamp, or -1 if no record has a timestamp
 */
public record RecordInspection(
    Optional<String> broken,
    List<Integer> keyless,
    int keylessCount,
    List<InvalidTimestamp> invalidTimestamps,
    long newestMs) {
  /**
   * The maximum total size of a batch's records after decompression, so that a single request
   * cannot block an event loop for seconds.
   */
  static final long MAX_BATCH_BYTES = 256 << 20;

  /**
   * The maximum number of invalid records listed. A small compressed batch can contain millions.
   */
  public static final int MAX_LISTED = 100;

  /** The zero-based index of a record and its timestamp. */
  public record InvalidTimestamp(int index, long timestampMs) {}

  /**
   * @param batch a single batch that has passed {@link ProducedBatches#check}
   * @param earliestMs the smallest allowed timestamp (inclusive); -1 (no timestamp) is always
   *     allowed
   * @param latestMs the largest allowed timestamp (inclusive)
   * @param maxBytes the maximum size of a decompressed record
   */
  public static RecordInspection of(
      ByteBuffer batch, long earliestMs, long latestMs, int maxBytes) {
    var seen = new Findings(BatchFormat.baseOffset(batch, batch.position()), earliestMs, latestMs);
    Optional<String> flaw =
        BatchRecords.read(
            batch,
            batch.position(),
            new BatchRecords.Extent(false, maxBytes, MAX_BATCH_BYTES),
            seen::add);
    Optional<String> broken =
        seen.misplaced.or(() -> flaw.map(why -> "the records cannot be decoded: " + why));
    return broken.isPresent()
        ? new RecordInspection(broken, List.of(), 0, List.of(), RecordBatch.NO_TIMESTAMP)
        : new RecordInspection(
            broken, seen.keyless, seen.keylessCount, seen.invalidTimestamps, seen.newestMs);
  }

  /** Accumulates the findings for the records read so far. */
  private static final class Findings {
    private final long baseOffset;
    private final long earliestMs;
    private final long latestMs;
    private final List<Integer> keyless = new ArrayList<>(0);
    private final List<InvalidTimestamp> invalidTimestamps = new ArrayList<>(0);
    private Optional<String> misplaced = Optional.empty();
    private long newestMs = RecordBatch.NO_TIMESTAMP;
    private int keylessCount;
    private int index;

    private Findings(long baseOffset, long earliestMs, long latestMs) {
      this.baseOffset = baseOffset;
      this.earliestMs = earliestMs;
      this.latestMs = latestMs;
    }

    private boolean add(Record record) {
      if (record.offset() != baseOffset + index) {
        misplaced =
            Optional.of(
                "record " + index + " of the batch has unexpected offset " + record.offset());
        return false;
      }
      if (!record.hasKey()) {
        keylessCount++;
        if (keyless.size() < MAX_LISTED) {
          keyless.add(index);
        }
      }
      long timestampMs = record.timestamp();
      newestMs = Math.max(newestMs, timestampMs);
      if (timestampMs != RecordBatch.NO_TIMESTAMP
          && invalidTimestamps.size() < MAX_LISTED
          && (timestampMs < earliestMs || timestampMs > latestMs)) {
        invalidTimestamps.add(new InvalidTimestamp(index, timestampMs));
      }
      index++;
      return true;
    }
  }
}
