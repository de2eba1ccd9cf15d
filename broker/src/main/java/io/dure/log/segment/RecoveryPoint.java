package io.dure.log.segment;

import io.dure.log.format.EpochHistory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A recovery point: everything below {@code history.end()} is durable, and this describes it, so
 * that a restart need not read it. Stored as text with a {@code key: value} per line; the last line
 * is the CRC-32C of all lines before it.
 *
 * @param sequence larger in a later recovery point
 * @param history the log's start and epochs up to the recovery point
 * @param visibleStart the first offset that readers get; it may lie within the first batch
 * @param cleanedEnd everything below (exclusive) was compacted
 * @param segments all segments up to the one that holds the recovery point; the size of that one
 *     ends at the recovery point
 * @param indexEntries how many entries of the last segment's offset index lie below the recovery
 *     point
 * @param timeEntries the same for its time index
 * @param firstTimestamp timestamp of the last segment's first batch, or -1
 * @param largest the last segment's largest timestamp with the last offset of its batch; timestamp
 *     -1 if it is empty
 * @param producers how many producers are known there; if any, a producer snapshot has them
 * @param purgedEnd compaction may have removed tombstones and transaction markers below this offset
 *     (exclusive), in this log or in one that it was copied from
 */
public record RecoveryPoint(
    long sequence,
    EpochHistory history,
    long visibleStart,
    long cleanedEnd,
    List<Extent> segments,
    int indexEntries,
    int timeEntries,
    long firstTimestamp,
    TimedOffset largest,
    int producers,
    long purgedEnd) {
  /**
   * How much of a segment lies below the recovery point: all of it, except for the last segment.
   *
   * @param aborted the checksum of its index of aborted transactions, as far as that lies below
   * @param version how often it was compacted
   */
  public record Extent(long base, int sizeBytes, AbortedIndex.Checksum aborted, int version) {
    public Extent(long base, int sizeBytes) {
      this(base, sizeBytes, AbortedIndex.Checksum.NONE, 0);
    }
  }

  public RecoveryPoint {
    segments = List.copyOf(segments);
  }

  /** The segment the recovery point lies in. */
  public Extent last() {
    return segments.getLast();
  }

  public long end() {
    return history.end();
  }

  /**
   * The same recovery point after the log's start has moved to {@code start}, in the segment {@code
   * firstSegment}; readers start at {@code visible}.
   */
  public RecoveryPoint startingAt(long start, long visible, long firstSegment) {
    List<Extent> kept = segments.stream().filter(s -> s.base() >= firstSegment).toList();
    if (kept.isEmpty()) {
      return new RecoveryPoint(
          sequence + 1,
          history.startAt(start),
          visible,
          cleanedEnd,
          List.of(new Extent(firstSegment, 0)),
          0,
          0,
          -1,
          Segment.NO_TIME,
          producers,
          purgedEnd);
    }
    return new RecoveryPoint(
        sequence + 1,
        history.startAt(start),
        visible,
        cleanedEnd,
        kept,
        indexEntries,
        timeEntries,
        firstTimestamp,
        largest,
        producers,
        purgedEnd);
  }

  /** A lower recovery point, at the base of one of its segments. */
  public RecoveryPoint before(long base) {
    List<Extent> kept = new ArrayList<>(segments.stream().filter(s -> s.base() < base).toList());
    kept.add(new Extent(base, 0));
    return new RecoveryPoint(
        sequence + 1,
        base <= history.start() ? EpochHistory.emptyAt(base) : history.truncateTo(base),
        visibleStart,
        Math.min(cleanedEnd, base),
        kept,
        0,
        0,
        -1,
        Segment.NO_TIME,
        producers,
        purgedEnd);
  }

  /** The same recovery point after some segments were compacted into one. */
  public RecoveryPoint compacted(Extent into, long end, long newCleanedEnd) {
    List<Extent> now = new ArrayList<>();
    for (Extent segment : segments) {
      if (segment.base() == into.base()) {
        now.add(into);
      } else if (segment.base() < into.base() || segment.base() >= end) {
        now.add(segment);
      }
    }
    return new RecoveryPoint(
        sequence + 1,
        history,
        visibleStart,
        Math.max(cleanedEnd, newCleanedEnd),
        now,
        indexEntries,
        timeEntries,
        firstTimestamp,
        largest,
        producers,
        purgedEnd);
  }

  /** The same recovery point with {@code closed} as the segments before its last one. */
  public RecoveryPoint withClosed(List<Extent> closed) {
    List<Extent> all = new ArrayList<>(closed);
    all.add(last());
    return new RecoveryPoint(
        sequence,
        history,
        visibleStart,
        cleanedEnd,
        all,
        indexEntries,
        timeEntries,
        firstTimestamp,
        largest,
        producers,
        purgedEnd);
  }

  public RecoveryPoint numbered(long number) {
    return new RecoveryPoint(
        number,
        history,
        visibleStart,
        cleanedEnd,
        segments,
        indexEntries,
        timeEntries,
        firstTimestamp,
        largest,
        producers,
        purgedEnd);
  }

  /** The same recovery point with another {@link #purgedEnd}. */
  public RecoveryPoint withPurgedEnd(long end) {
    return new RecoveryPoint(
        sequence,
        history,
        visibleStart,
        cleanedEnd,
        segments,
        indexEntries,
        timeEntries,
        firstTimestamp,
        largest,
        producers,
        end);
  }

  /**
   * The purged end of a recovery point that does not state one. Earlier releases purged by time
   * alone, so any compacted segment may lack tombstones and markers.
   */
  private long impliedPurgedEnd() {
    long end = cleanedEnd;
    for (int i = 1; i < segments.size(); i++) {
      if (segments.get(i - 1).version() > 0) {
        end = Math.max(end, segments.get(i).base());
      }
    }
    return end;
  }

  public byte[] encode() {
    var text = new StringBuilder(256);
    text.append("version: 1\nsequence: ").append(sequence);
    text.append("\nstart: ").append(history.start());
    text.append("\nend: ").append(history.end());
    if (visibleStart != history.start()) {
      text.append("\nvisible-start: ").append(visibleStart);
    }
    if (cleanedEnd > 0) {
      text.append("\ncleaned: ").append(cleanedEnd);
    }
    if (purgedEnd != impliedPurgedEnd()) {
      text.append("\npurged: ").append(purgedEnd);
    }
    text.append("\nepochs:");
    history
        .entries()
        .forEach(e -> text.append(' ').append(e.epoch()).append('@').append(e.start()));
    text.append("\nsegments:");
    segments.forEach(s -> append(text, s));
    text.append("\nindex: ").append(indexEntries);
    text.append("\ntimeindex: ").append(timeEntries);
    text.append("\nfirst-timestamp: ").append(firstTimestamp);
    text.append("\nlargest-timestamp: ").append(largest.timestampMs());
    text.append('@').append(largest.offset());
    text.append("\nproducers: ").append(producers).append('\n');
    long crc = crcOf(text);
    text.append("crc: ").append(crc).append('\n');
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Decodes a recovery point; empty if the bytes are torn, corrupt or of an unknown version. Bytes
   * after the checksum's line are ignored: they are left of a longer text, if the file was not
   * truncated in time. If they made the file invalid now, a later power cut could make it valid
   * again.
   */
  public static Optional<RecoveryPoint> decode(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.US_ASCII);
    int crcAt = text.indexOf("\ncrc: ") + 1;
    if (crcAt == 0
        || !text.startsWith("crc: " + crcOf(text.substring(0, crcAt)) + "\n", crcAt)
        || !text.startsWith("version: 1\n")) {
      return Optional.empty();
    }
    Map<String, String> fields = new HashMap<>();
    text.substring(0, crcAt)
        .lines()
        .forEach(line -> {
          int colon = line.indexOf(':');
          fields.put(line.substring(0, colon), line.substring(colon + 1).trim());
        });
    List<EpochHistory.Entry> epochs = new ArrayList<>();
    for (String word : words(fields, "epochs")) {
      int at = word.indexOf('@');
      epochs.add(
          new EpochHistory.Entry(
              Integer.parseInt(word.substring(0, at)), Long.parseLong(word.substring(at + 1))));
    }
    String largest = fields.getOrDefault("largest-timestamp", "-1@-1");
    int at = largest.indexOf('@');
    var point =
        new RecoveryPoint(
            number(fields, "sequence"),
            new EpochHistory(epochs, number(fields, "start"), number(fields, "end")),
            number(fields, fields.containsKey("visible-start") ? "visible-start" : "start"),
            number(fields, "cleaned"),
            words(fields, "segments").stream().map(RecoveryPoint::extent).toList(),
            (int) number(fields, "index"),
            (int) number(fields, "timeindex"),
            number(fields, "first-timestamp"),
            new TimedOffset(
                Long.parseLong(largest.substring(at + 1)),
                Long.parseLong(largest.substring(0, at))),
            (int) number(fields, "producers"),
            number(fields, "purged"));
    return Optional.of(
        fields.containsKey("purged") ? point : point.withPurgedEnd(point.impliedPurgedEnd()));
  }

  private static void append(StringBuilder text, Extent segment) {
    text.append(' ').append(segment.base()).append(':').append(segment.sizeBytes());
    if (segment.aborted().count() > 0) {
      text.append(':')
          .append(segment.aborted().count())
          .append(':')
          .append(segment.aborted().crc());
    }
    if (segment.version() > 0) {
      text.append('~').append(segment.version());
    }
  }

  private static Extent extent(String text) {
    int tilde = text.indexOf('~');
    String word = tilde < 0 ? text : text.substring(0, tilde);
    int version = tilde < 0 ? 0 : Integer.parseInt(text.substring(tilde + 1));
    String[] parts = word.split(":");
    var aborted =
        parts.length < 4
            ? AbortedIndex.Checksum.NONE
            : new AbortedIndex.Checksum(Integer.parseInt(parts[2]), Integer.parseInt(parts[3]));
    return new Extent(Long.parseLong(parts[0]), Integer.parseInt(parts[1]), aborted, version);
  }

  private static long number(Map<String, String> fields, String key) {
    return Long.parseLong(fields.getOrDefault(key, "0"));
  }

  private static List<String> words(Map<String, String> fields, String key) {
    String value = fields.getOrDefault(key, "");
    return value.isEmpty() ? List.of() : List.of(value.split(" "));
  }

  private static long crcOf(CharSequence text) {
    var crc = new CRC32C();
    crc.update(text.toString().getBytes(StandardCharsets.US_ASCII));
    return crc.getValue();
  }
}
