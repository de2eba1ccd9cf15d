package io.dure.log.format;

import io.dure.log.compression.Decompressor;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A stored batch that has a valid checksum but invalid content. Release 0.2.0 stored such batches,
 * and a mirror or a restore can copy them. All replicas have the same bytes, so there is nothing to
 * repair them from.
 *
 * @param offset the first offset of the batch
 * @param end the offset after the batch (exclusive)
 */
public record MalformedBatch(long offset, long end, Effect effect, String problem) {
  /** What a malformed batch does to its readers. */
  public enum Effect {
    STOPS_CONSUMERS,
    MISPLACES_RECORDS,
    /** Lookups by time and retention see the batch as older than its records are. */
    HIDES_TIMESTAMPS,
    /** Lookups by time and retention see the batch as newer than its records are. */
    INVENTS_TIMESTAMP,
    /** The batch exceeds {@link StoredRecords#maxBytes}, and may be well formed. */
    NOT_DECODED
  }

  /** Decodes the stored batch at {@code at}, which compaction may have left with gaps. */
  public static Optional<MalformedBatch> find(ByteBuffer batches, int at, Decompressor in) {
    var seen = new Seen(BatchFormat.lastOffsetDelta(batches, at));
    long maxBytes = StoredRecords.maxBytes(batches, at);
    Optional<RecordScanner.Flaw> flaw =
        new RecordScanner(in).scan(batches, at, Integer.MAX_VALUE, maxBytes, seen);
    if (flaw.isPresent()) {
      boolean isTooLarge = flaw.get().kind() == RecordScanner.Kind.LIMIT;
      return of(
          batches, at, isTooLarge ? Effect.NOT_DECODED : Effect.STOPS_CONSUMERS, flaw.get().text());
    }
    if (seen.misplaced.isPresent()) {
      return of(batches, at, Effect.MISPLACES_RECORDS, seen.misplaced.get());
    }
    long declaredMs = BatchFormat.maxTimestamp(batches, at);
    if (seen.newestMs != declaredMs && !BatchFormat.hasAppendTime(batches, at)) {
      return of(
          batches,
          at,
          seen.newestMs > declaredMs ? Effect.HIDES_TIMESTAMPS : Effect.INVENTS_TIMESTAMP,
          "its maximum timestamp is %d, but its newest record has %d"
              .formatted(declaredMs, seen.newestMs));
    }
    return Optional.empty();
  }

  private static Optional<MalformedBatch> of(
      ByteBuffer batches, int at, Effect effect, String problem) {
    return Optional.of(
        new MalformedBatch(
            BatchFormat.baseOffset(batches, at),
            BatchFormat.endOffset(batches, at),
            effect,
            problem));
  }

  /** Returns the consequence, and what an operator can do. */
  public String advice() {
    String remedy =
        "Reset the offsets of affected groups to %d, or delete the records before that offset."
            .formatted(end);
    return switch (effect) {
      case STOPS_CONSUMERS -> "Consumers fail at this batch. " + remedy;
      case MISPLACES_RECORDS -> "Consumers can skip records in or after this batch. " + remedy;
      case HIDES_TIMESTAMPS ->
          "Consumers can read it, but lookups by time can skip its records, and retention can"
              + " delete them early. Raise retention.ms if they must be kept.";
      case INVENTS_TIMESTAMP ->
          "Consumers can read it, but lookups by time can return it too early, and retention can"
              + " keep it longer. No record is lost.";
      case NOT_DECODED ->
          "It was not verified, and compaction retains it. If consumers fail at it, reset their"
              + " offsets to %d.".formatted(end);
    };
  }

  private static final class Seen implements RecordScanner.Visitor {
    private final int lastOffsetDelta;
    private Optional<String> misplaced = Optional.empty();
    private int previousDelta = -1;
    private long newestMs = Long.MIN_VALUE;

    Seen(int lastOffsetDelta) {
      this.lastOffsetDelta = lastOffsetDelta;
    }

    @Override
    public boolean record(
        int index, int offsetDelta, long timestampMs, boolean hasKey, boolean hasValue) {
      if ((offsetDelta <= previousDelta || offsetDelta > lastOffsetDelta) && misplaced.isEmpty()) {
        misplaced = Optional.of("record " + index + " has the offset delta " + offsetDelta);
      }
      previousDelta = offsetDelta;
      newestMs = Math.max(newestMs, timestampMs);
      return true;
    }
  }
}
