package io.dure.cli.client;

import io.dure.admin.Position;
import io.dure.admin.Position.Resolved;
import io.dure.cli.terminal.CommandException;
import io.dure.text.TimeExpression;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Parses the positions of {@code --to}, and resolves them with the Admin client. */
public final class Positions {
  /** This range covers the years 2001 to 2286 in milliseconds. */
  private static final long MIN_TIME_MS = 1_000_000_000_000L;

  private static final long MAX_TIME_MS = 9_999_999_999_999L;

  private Positions() {}

  /** Parses a position. A number is always an offset. A time without a zone is local time. */
  public static Position parse(String text) {
    if (text.equals("earliest")) {
      return new Position.Earliest();
    }
    if (text.equals("latest")) {
      return new Position.Latest();
    }
    if (text.matches("\\d{1,18}")) {
      return new Position.Exactly(Long.parseLong(text));
    }
    try {
      return new Position.Since(
          TimeExpression.parse(text, System.currentTimeMillis(), ZoneId.systemDefault()));
    } catch (IllegalArgumentException e) {
      throw new CommandException(
          "--to expects earliest, latest, an offset, or a timestamp such as -1h, 2026-01-31,"
              + " 2026-01-31T08:00 or 2026-01-31T08:00:00Z, but got "
              + text);
    }
  }

  /** Returns the offset of this position in each partition. It may be out of range. */
  public static List<Resolved<TopicPartition>> resolve(
      Admin admin, Position position, List<TopicPartition> partitions)
      throws ExecutionException, InterruptedException {
    var found = new ArrayList<Map<TopicPartition, Long>>();
    for (long timestampMs : position.lookups()) {
      OffsetSpec spec =
          timestampMs == Position.START
              ? OffsetSpec.earliest()
              : timestampMs == Position.END
                  ? OffsetSpec.latest()
                  : OffsetSpec.forTimestamp(timestampMs);
      var specs = partitions.stream().collect(Collectors.toMap(p -> p, _ -> spec));
      var offsets = new HashMap<TopicPartition, Long>();
      admin.listOffsets(specs).all().get().forEach((p, info) -> offsets.put(p, info.offset()));
      found.add(offsets);
    }
    return position.resolve(partitions, found);
  }

  /** Fails if the offset is outside its partition. */
  public static Resolved<TopicPartition> requireInRange(Resolved<TopicPartition> to) {
    if (to.isInRange()) {
      return to;
    }
    String hint =
        to.offset() >= MIN_TIME_MS && to.offset() <= MAX_TIME_MS
            ? "If this is a timestamp in milliseconds, use --to "
                + Instant.ofEpochMilli(to.offset())
            : "Use --to %s, or select partitions with --partition."
                .formatted(to.offset() < to.start() ? "earliest" : "latest");
    throw new CommandException(
        "%s; no changes were made%n%s".formatted(to.outOfRange(to.partition().toString()), hint));
  }
}
