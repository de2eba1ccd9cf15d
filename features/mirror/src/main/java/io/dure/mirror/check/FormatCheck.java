package io.dure.mirror.check;

import io.dure.base.Endpoint;
import io.dure.base.StepException;
import io.dure.log.format.BatchFormat;
import io.dure.mirror.source.SourcePartition;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.wire.WireError;
import io.dure.wire.WireRecords;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * Looks for message formats 0 and 1 at the start of a sample of partitions, and searches for the
 * offset at which format 2 begins. The search assumes that a partition never returned to an older
 * format. It reads one batch per request, at no more than the mirror's rate limit.
 */
final class FormatCheck {
  private static final int CONCURRENT_PARTITIONS = 4;
  private static final int MAX_PARTITIONS = 2_000;
  private static final int MAX_SEARCHES = 20;
  private static final long MAX_BYTES = 256L << 20;
  private static final int THROTTLED_RETRY_MS = 100;

  /** The length of a batch up to its magic byte. */
  private static final int PREFIX_BYTES = 17;

  private static final String OLD_FORMAT =
      "Partitions start with message format 0 or 1, which cannot be copied.";
  private static final String REMEDY =
      "Delete the old records on the source or wait until they expire, or omit the topics with --exclude. On Kafka 2.8, also check message.format.version.";

  /** The offsets of a partition, from {@code start} (inclusive) to {@code end} (exclusive). */
  record Range(SourcePartition partition, long start, long end) {}

  private final Inspection inspection;
  private int checked;
  private int searches;
  private long readBytes;

  FormatCheck(Inspection inspection) {
    this.inspection = inspection;
  }

  /** Checks partitions that are not empty. */
  Async<Unit> run(List<Range> ranges) {
    // The first partition of every topic comes first. It is also the oldest one.
    List<Range> sample =
        ranges.stream()
            .sorted(Comparator.comparingInt(it -> it.partition().index()))
            .limit(MAX_PARTITIONS)
            .toList();
    return Async.each(sample, CONCURRENT_PARTITIONS, this::check)
        .accept(_ -> reportSample(ranges.size()));
  }

  private void reportSample(int total) {
    if (checked < total) {
      inspection
          .findings()
          .note(
              "The message format was checked for %d of %d partitions with records."
                  .formatted(checked, total),
              "To check the others, select fewer topics with --topics.");
    }
  }

  private boolean isExhausted() {
    return readBytes >= MAX_BYTES
        || inspection.services().cluster().nowMs() >= inspection.sampleUntilMs();
  }

  private Async<Unit> check(Range range) {
    return probe(range.partition(), range.start())
        .then(old -> {
          checked += old.isPresent() ? 1 : 0;
          if (!old.orElse(false)) {
            return Async.DONE;
          }
          return searches++ < MAX_SEARCHES
              ? search(range, range.start(), range.end())
              : reportOld(range.partition().toString());
        });
  }

  /** Bisects between an offset with an old format and one from which none follows. */
  private Async<Unit> search(Range range, long old, long good) {
    if (good - old <= 1) {
      return reportOld(
          good == range.end()
              ? "%s (all records, up to offset %d)".formatted(range.partition(), good)
              : "%s (can be copied from offset %d)".formatted(range.partition(), good));
    }
    long middle = old + (good - old) / 2;
    return probe(range.partition(), middle)
        .then(result ->
            result
                .map(isOld -> search(range, isOld ? middle : old, isOld ? good : middle))
                .orElseGet(() -> reportOld(range.partition().toString())));
  }

  private Async<Unit> reportOld(String subject) {
    return Async.DONE.accept(_ -> inspection.findings().block(OLD_FORMAT, REMEDY, subject));
  }

  /** Returns whether the batch at an offset has an old format, or empty if that is unknown. */
  private Async<Optional<Boolean>> probe(SourcePartition partition, long offset) {
    return fetch(partition, offset)
        .orElse(
            Optional.empty(),
            e ->
                inspection
                    .findings()
                    .note(
                        "The records of partitions cannot be read: " + e.text() + ".",
                        "Run the check again.",
                        partition.toString()));
  }

  private Async<Optional<Boolean>> fetch(SourcePartition partition, long offset) {
    if (isExhausted()) {
      return Async.of(Optional.empty());
    }
    Endpoint leader = inspection.metadata().leader(partition).orElseThrow().endpoint();
    return inspection
        .probe(leader, Map.of(partition, offset))
        .then(responses -> {
          FetchResponseData.PartitionData data = responses.get(partition);
          if (data == null) {
            return pause(THROTTLED_RETRY_MS).then(_ -> fetch(partition, offset));
          }
          if (data.errorCode() != WireError.NONE.code()) {
            throw new StepException("the source responded with " + WireError.of(data.errorCode()));
          }
          return onBatch(WireRecords.bytes(data));
        });
  }

  private Async<Optional<Boolean>> onBatch(ByteBuffer batch) {
    readBytes += batch.remaining();
    boolean old =
        batch.remaining() >= PREFIX_BYTES && BatchFormat.magic(batch, batch.position()) < 2;
    long delayMs =
        1_000L
            * CONCURRENT_PARTITIONS
            * batch.remaining()
            / Math.max(1, inspection.options().bytesPerSecond());
    return pause(delayMs).map(_ -> Optional.of(old));
  }

  private Async<Unit> pause(long delayMs) {
    long remainingMs = inspection.sampleUntilMs() - inspection.services().cluster().nowMs();
    long waitMs = Math.max(0, Math.min(delayMs, remainingMs));
    return (done, _) -> inspection.services().home().schedule(waitMs, () -> done.accept(Unit.UNIT));
  }
}
