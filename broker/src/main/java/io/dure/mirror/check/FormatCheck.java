package io.dure.mirror.check;

import io.dure.base.Endpoint;
import io.dure.broker.request.CompletionCounter;
import io.dure.log.format.BatchFormat;
import io.dure.mirror.source.FetchQuery;
import io.dure.mirror.source.SourcePartition;
import io.dure.wire.WireError;
import io.dure.wire.WireRecords;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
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
  private final ArrayDeque<Range> sample;
  private final int total;
  private final CompletionCounter workers;
  private int checked;
  private int searches;
  private long readBytes;

  /** Creates a check of partitions that are not empty. */
  FormatCheck(Inspection inspection, List<Range> ranges, Runnable done) {
    this.inspection = inspection;
    this.total = ranges.size();
    // The first partition of every topic comes first. It is also the oldest one.
    this.sample =
        ranges.stream()
            .sorted(Comparator.comparingInt(it -> it.partition().index()))
            .limit(MAX_PARTITIONS)
            .collect(Collectors.toCollection(ArrayDeque::new));
    this.workers =
        new CompletionCounter(() -> {
          reportSample();
          done.run();
        });
  }

  void start() {
    for (int i = 0; i < CONCURRENT_PARTITIONS; i++) {
      workers.open();
      checkNext();
    }
    workers.close();
  }

  private void reportSample() {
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

  private void checkNext() {
    if (sample.isEmpty() || isExhausted()) {
      workers.close();
      return;
    }
    Range range = sample.remove();
    probe(
        range.partition(),
        range.start(),
        old -> {
          checked += old.isPresent() ? 1 : 0;
          if (!old.orElse(false)) {
            checkNext();
          } else if (searches++ < MAX_SEARCHES) {
            search(range, range.start(), range.end());
          } else {
            reportOld(range.partition().toString());
          }
        });
  }

  /** Bisects between an offset with an old format and one from which none follows. */
  private void search(Range range, long old, long good) {
    if (good - old <= 1) {
      reportOld(
          good == range.end()
              ? "%s (all records, up to offset %d)".formatted(range.partition(), good)
              : "%s (can be copied from offset %d)".formatted(range.partition(), good));
      return;
    }
    long middle = old + (good - old) / 2;
    probe(
        range.partition(),
        middle,
        result ->
            result.ifPresentOrElse(
                isOld -> search(range, isOld ? middle : old, isOld ? good : middle),
                () -> reportOld(range.partition().toString())));
  }

  private void reportOld(String subject) {
    inspection.findings().block(OLD_FORMAT, REMEDY, subject);
    checkNext();
  }

  /** Reports whether the batch at an offset has an old format, or empty if that is unknown. */
  private void probe(SourcePartition partition, long offset, Consumer<Optional<Boolean>> done) {
    if (isExhausted()) {
      done.accept(Optional.empty());
      return;
    }
    Endpoint leader = inspection.metadata().leader(partition).orElseThrow().endpoint();
    Consumer<String> onFailure =
        reason -> {
          inspection
              .findings()
              .note(
                  "The records of partitions cannot be read: " + reason + ".",
                  "Run the check again.",
                  partition.toString());
          done.accept(Optional.empty());
        };
    FetchQuery.probe(Map.of(partition, offset))
        .send(
            inspection.services(),
            inspection.source(),
            leader,
            result ->
                result.handle(
                    responses -> {
                      FetchResponseData.PartitionData data = responses.get(partition);
                      if (data == null) {
                        after(THROTTLED_RETRY_MS, () -> probe(partition, offset, done));
                      } else if (data.errorCode() != WireError.NONE.code()) {
                        onFailure.accept(
                            "the source responded with " + WireError.of(data.errorCode()));
                      } else {
                        onBatch(WireRecords.bytes(data), done);
                      }
                    },
                    onFailure));
  }

  private void onBatch(ByteBuffer batch, Consumer<Optional<Boolean>> done) {
    readBytes += batch.remaining();
    boolean old =
        batch.remaining() >= PREFIX_BYTES && BatchFormat.magic(batch, batch.position()) < 2;
    long delayMs =
        1_000L
            * CONCURRENT_PARTITIONS
            * batch.remaining()
            / Math.max(1, inspection.options().bytesPerSecond());
    after(delayMs, () -> done.accept(Optional.of(old)));
  }

  private void after(long delayMs, Runnable task) {
    long remainingMs = inspection.sampleUntilMs() - inspection.services().cluster().nowMs();
    inspection.services().home().schedule(Math.max(0, Math.min(delayMs, remainingMs)), task);
  }
}
