package io.dure.log.format;

import io.dure.log.producer.ProducedBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The result of checking each record of a producer's batch, compressed or not, if the topic's
 * settings require it. Keys and values are skipped while unpacking, so memory use stays small.
 *
 * @param broken what is wrong with the batch as a whole; empty if nothing is
 * @param keyless indexes (from 0) of the first {@value #MAX_LISTED} records without a key
 * @param keylessCount the number of all records without a key
 * @param untimely the first {@value #MAX_LISTED} records whose timestamp is outside of the allowed
 *     range
 * @param newestMs the largest timestamp; -1 if no record has one
 */
public record RecordInspection(
    Optional<String> broken,
    List<Integer> keyless,
    int keylessCount,
    List<Untimely> untimely,
    long newestMs) {
  /**
   * The largest size of all records of a batch together, once unpacked: an event loop must not be
   * held up for seconds by one request.
   */
  static final long MAX_BATCH_BYTES = 256 << 20;

  /** A small compressed batch can hold millions of invalid records. */
  public static final int MAX_LISTED = 100;

  /** The index (from 0) of a record, and its timestamp. */
  public record Untimely(int index, long timestampMs) {}

  /**
   * @param batch one batch that {@link ProducedBatches#check} has passed
   * @param earliestMs the smallest allowed timestamp (inclusive); -1, no timestamp, is always
   *     allowed
   * @param latestMs the largest allowed timestamp (inclusive)
   * @param maxBytes the largest allowed size of one unpacked record
   */
  public static RecordInspection of(
      ByteBuffer batch, long earliestMs, long latestMs, int maxBytes) {
    var seen = new Seen(BatchFormat.baseOffset(batch, batch.position()), earliestMs, latestMs);
    Optional<String> flaw =
        BatchRecords.read(
            batch,
            batch.position(),
            new BatchRecords.Extent(false, maxBytes, MAX_BATCH_BYTES),
            seen::add);
    Optional<String> broken =
        seen.misplaced.or(() -> flaw.map(why -> "the records cannot be unpacked: " + why));
    return broken.isPresent()
        ? new RecordInspection(broken, List.of(), 0, List.of(), RecordBatch.NO_TIMESTAMP)
        : new RecordInspection(
            broken, seen.keyless, seen.keylessCount, seen.untimely, seen.newestMs);
  }

  /** What was found in the records so far. */
  private static final class Seen {
    private final long baseOffset;
    private final long earliestMs;
    private final long latestMs;
    private final List<Integer> keyless = new ArrayList<>(0);
    private final List<Untimely> untimely = new ArrayList<>(0);
    private Optional<String> misplaced = Optional.empty();
    private long newestMs = RecordBatch.NO_TIMESTAMP;
    private int keylessCount;
    private int index;

    private Seen(long baseOffset, long earliestMs, long latestMs) {
      this.baseOffset = baseOffset;
      this.earliestMs = earliestMs;
      this.latestMs = latestMs;
    }

    private boolean add(Record record) {
      if (record.offset() != baseOffset + index) {
        misplaced =
            Optional.of("record " + index + " of the batch has the offset " + record.offset());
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
          && untimely.size() < MAX_LISTED
          && (timestampMs < earliestMs || timestampMs > latestMs)) {
        untimely.add(new Untimely(index, timestampMs));
      }
      index++;
      return true;
    }
  }
}
