package io.dure.sim.history;

import io.dure.sim.SimRng;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Makes the uneven records of one topic. */
final class RecordSource {
  enum Timestamps {
    CURRENT_TIMESTAMPS,
    OLD_TIMESTAMPS,
    FUTURE_TIMESTAMPS,
    UNORDERED_TIMESTAMPS,
    MISSING_TIMESTAMPS,
    EXTREME_TIMESTAMPS
  }

  enum Keys {
    RECORDS_WITH_FEW_KEYS,
    RECORDS_WITH_MANY_KEYS,
    RECORDS_WITH_OPTIONAL_KEYS
  }

  private static final long YEAR_MS = 365 * 86_400_000L;
  private static final int LARGE_BYTES = 4_000;

  private final Run run;
  private final SimRng rng;
  private final Timestamps usualTimestamps;
  private final int unusualPerMille;
  private final long distanceMs;
  private final Keys keys;
  private final CompressionType codec;

  RecordSource(Run run) {
    this.run = run;
    rng = run.rng.split();
    Timestamps drawn = rng.pick(List.of(Timestamps.values()));
    // A topic would reject most extreme timestamps, and missing ones have rules of their own.
    usualTimestamps =
        drawn == Timestamps.EXTREME_TIMESTAMPS ? Timestamps.MISSING_TIMESTAMPS : drawn;
    unusualPerMille = rng.pick(List.of(0, 0, 30, 400));
    distanceMs = rng.anyMagnitude(60_000, YEAR_MS);
    keys = rng.pick(List.of(Keys.values()));
    codec = rng.pick(List.of(CompressionType.values()));
  }

  /** Returns the records of a batch. The name of their only header is the batch's number. */
  SimpleRecord[] records(int batchNumber) {
    Header[] headers = {new RecordHeader(Integer.toString(batchNumber), new byte[0])};
    return Stream.generate(
            () -> new SimpleRecord(timestamp(), key().orElse(null), value().orElse(null), headers))
        .limit(rng.anyMagnitude(1, 5))
        .toArray(SimpleRecord[]::new);
  }

  Compression compression() {
    if (codec == CompressionType.NONE || rng.chance(750)) {
      return Compression.NONE;
    }
    run.events.count(Event.COMPRESSED_BATCHES);
    return Compression.of(codec).build();
  }

  private long timestamp() {
    Timestamps kind =
        rng.chance(unusualPerMille) ? rng.pick(List.of(Timestamps.values())) : usualTimestamps;
    run.timestamps.count(kind);
    return switch (kind) {
      case CURRENT_TIMESTAMPS -> run.wallMs();
      case OLD_TIMESTAMPS -> run.wallMs() - distanceMs;
      case FUTURE_TIMESTAMPS -> run.wallMs() + rng.anyMagnitude(1, distanceMs);
      case UNORDERED_TIMESTAMPS -> run.wallMs() - rng.anyMagnitude(1, YEAR_MS);
      case MISSING_TIMESTAMPS -> RecordBatch.NO_TIMESTAMP;
      case EXTREME_TIMESTAMPS ->
          rng.pick(List.of(0L, 1L, run.wallMs() * 1_000_000, Long.MAX_VALUE));
    };
  }

  private Optional<byte[]> key() {
    run.keys.count(keys);
    if (keys == Keys.RECORDS_WITH_OPTIONAL_KEYS && rng.chance(200)) {
      run.events.count(Event.NULL_KEYS);
      return Optional.empty();
    }
    int key = rng.below(keys == Keys.RECORDS_WITH_MANY_KEYS ? 200 : 5);
    return Optional.of(key == 0 ? new byte[0] : new byte[] {(byte) key});
  }

  private Optional<byte[]> value() {
    if (rng.chance(150)) {
      run.events.count(Event.TOMBSTONES);
      return Optional.empty();
    }
    boolean isLarge = rng.chance(20);
    if (isLarge) {
      run.events.count(Event.LARGE_RECORDS);
    }
    byte[] value = new byte[isLarge ? LARGE_BYTES : (int) rng.anyMagnitude(1, 200) - 1];
    if (rng.chance(500)) { // the other values compress well
      new SplittableRandom(rng.nextLong()).nextBytes(value);
    }
    return Optional.of(value);
  }
}
