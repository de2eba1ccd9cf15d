package io.dure.cli.client;

import io.dure.base.TimeExpression;
import io.dure.cli.terminal.CommandException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** A position in a partition, as given to {@code --to}. */
public sealed interface Position {
  record Earliest() implements Position {}

  record Latest() implements Position {}

  record Exactly(long offset) implements Position {}

  /** The first record at or after the timestamp, or the end offset if there is no such record. */
  record Since(long timestampMs) implements Position {}

  /**
   * The offset of a position in one partition.
   *
   * @param start the log start offset
   * @param end the offset after the last record
   */
  record Resolved(TopicPartition partition, long start, long end, long offset) {
    /** This range covers the years 2001 to 2286 in milliseconds. */
    private static final long MIN_TIME_MS = 1_000_000_000_000L;

    private static final long MAX_TIME_MS = 9_999_999_999_999L;

    /** Returns the error for an offset that is outside the partition. */
    public CommandException outOfRange() {
      String hint =
          offset >= MIN_TIME_MS && offset <= MAX_TIME_MS
              ? "If this is a timestamp in milliseconds, use --to " + Instant.ofEpochMilli(offset)
              : "Use --to %s, or select partitions with --partition."
                  .formatted(offset < start ? "earliest" : "latest");
      return new CommandException(
          ("offset %d is out of range for %s (start offset %d, end offset %d); no changes were"
                  + " made%n%s")
              .formatted(offset, partition, start, end, hint));
    }
  }

  /** Parses a position. A number is always an offset. A time without a zone is local time. */
  static Position of(String text) {
    if (text.equals("earliest")) {
      return new Earliest();
    }
    if (text.equals("latest")) {
      return new Latest();
    }
    if (text.matches("\\d{1,18}")) {
      return new Exactly(Long.parseLong(text));
    }
    try {
      return new Since(
          TimeExpression.parse(text, System.currentTimeMillis(), ZoneId.systemDefault()));
    } catch (IllegalArgumentException e) {
      throw new CommandException(
          "--to expects earliest, latest, an offset, or a timestamp such as -1h, 2026-01-31,"
              + " 2026-01-31T08:00 or 2026-01-31T08:00:00Z, but got "
              + text);
    }
  }

  /** Returns the offset of this position in each partition. It may be out of range. */
  default List<Resolved> resolve(Admin admin, List<TopicPartition> partitions)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, Long> earliest = offsets(admin, partitions, OffsetSpec.earliest());
    Map<TopicPartition, Long> since =
        this instanceof Since(long ms)
            ? offsets(admin, partitions, OffsetSpec.forTimestamp(ms))
            : Map.of();
    // Read last, so that an offset found by timestamp never exceeds the end offset.
    Map<TopicPartition, Long> latest = offsets(admin, partitions, OffsetSpec.latest());
    return partitions.stream()
        .map(partition -> {
          long start = earliest.getOrDefault(partition, 0L);
          long end = latest.getOrDefault(partition, start);
          long found = since.getOrDefault(partition, -1L);
          long offset =
              switch (this) {
                case Earliest() -> start;
                case Latest() -> end;
                case Exactly(long exact) -> exact;
                case Since(long _) -> found < 0 ? end : found;
              };
          return new Resolved(partition, start, end, offset);
        })
        .toList();
  }

  private static Map<TopicPartition, Long> offsets(
      Admin admin, List<TopicPartition> partitions, OffsetSpec spec)
      throws ExecutionException, InterruptedException {
    var found =
        admin
            .listOffsets(partitions.stream().collect(Collectors.toMap(p -> p, _ -> spec)))
            .all()
            .get();
    var offsets = new HashMap<TopicPartition, Long>();
    found.forEach((partition, info) -> offsets.put(partition, info.offset()));
    return offsets;
  }
}
