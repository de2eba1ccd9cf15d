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
 * A recovery point. All data below {@code history.end()} is durable and is described by this
 * record, so it need not be read after a restart. Stored as text with one {@code key: value} per
 * line; the last line is the CRC-32C of all preceding lines.
 *
 * @param sequence increases with each recovery point
 * @param history the log's start offset and epochs up to the recovery point
 * @param visibleStart the first offset visible to readers; it may be inside the first batch
 * @param cleanedEnd the offset (exclusive) up to which the log has been compacted
 * @param segments all segments up to and including the one that contains the recovery point, whose
 *     size is measured up to the recovery point
 * @param indexEntries the number of entries in the last segment's offset index below the recovery
 *     point
 * @param timeEntries the corresponding number for its time index
 * @param firstTimestamp the timestamp of the last segment's first batch, or -1
 * @param largest the last segment's largest timestamp and the last offset of its batch; the
 *     timestamp is -1 if the segment is empty
 * @param producers the number of known producers; if nonzero, they are stored in a producer
 *     snapshot
 * @param purgedEnd the offset (exclusive) below which compaction may have removed tombstones and
 *     transaction markers, in this log or in a log that it was copied from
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
   * The part of a segment that is below the recovery point, which is the entire segment except for
   * the last one.
   *
   * @param aborted the checksum of its aborted transaction index up to the recovery point
   * @param version the number of times it has been compacted
   * @param largest the largest timestamp of a closed segment, if it is known and may be stored
   */
  public record Extent(
      long base,
      int sizeBytes,
      AbortedIndex.Checksum aborted,
      int version,
      Optional<TimedOffset> largest) {
    public Extent(long base, int sizeBytes) {
      this(base, sizeBytes, AbortedIndex.Checksum.NONE, 0, Optional.empty());
    }

    public Extent withLargest(Optional<TimedOffset> known) {
      return new Extent(base, sizeBytes, aborted, version, known);
    }
  }

  private static final String UNKNOWN = "?";

  public RecoveryPoint {
    segments = List.copyOf(segments);
  }

  /** Returns the segment that contains the recovery point. */
  public Extent last() {
    return segments.getLast();
  }

  /** Returns the segments before the last one. */
  public List<Extent> closed() {
    return segments.subList(0, segments.size() - 1);
  }

  public long end() {
    return history.end();
  }

  /**
   * Returns a copy for a log that now starts at {@code start}, in the segment {@code firstSegment}.
   * Readers start at {@code visible}.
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

  /** Returns a lower recovery point at the base offset of one of the segments. */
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

  /** Returns a copy in which several segments have been compacted into one. */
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

  /** Returns a copy with {@code closed} as the segments before the last segment. */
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

  public RecoveryPoint withSequence(long number) {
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

  /** Returns a copy with a different {@link #purgedEnd}. */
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
   * Returns the purged end of a recovery point that does not specify one. Earlier releases purged
   * based only on time, so any compacted segment may be missing tombstones and markers.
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
    if (closed().stream().anyMatch(it -> it.largest().isPresent())) {
      text.append("\nclosed-timestamps:");
      closed()
          .forEach(
              s -> text.append(' ').append(s.largest().map(RecoveryPoint::format).orElse(UNKNOWN)));
    }
    text.append("\nindex: ").append(indexEntries);
    text.append("\ntimeindex: ").append(timeEntries);
    text.append("\nfirst-timestamp: ").append(firstTimestamp);
    text.append("\nlargest-timestamp: ").append(format(largest));
    text.append("\nproducers: ").append(producers).append('\n');
    long crc = crcOf(text);
    text.append("crc: ").append(crc).append('\n');
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Decodes a recovery point. Returns empty if the bytes are torn, corrupt or of an unknown
   * version. Bytes after the checksum line are ignored; they are left over from a longer version if
   * the file was not truncated in time. If they invalidated the file now, a later power loss could
   * make it valid again.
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

    var point =
        new RecoveryPoint(
            number(fields, "sequence"),
            new EpochHistory(epochs, number(fields, "start"), number(fields, "end")),
            number(fields, fields.containsKey("visible-start") ? "visible-start" : "start"),
            number(fields, "cleaned"),
            extents(words(fields, "segments"), words(fields, "closed-timestamps")),
            (int) number(fields, "index"),
            (int) number(fields, "timeindex"),
            number(fields, "first-timestamp"),
            timedOffset(fields.getOrDefault("largest-timestamp", "-1@-1")),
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

  private static String format(TimedOffset largest) {
    return largest.timestampMs() + "@" + largest.offset();
  }

  private static TimedOffset timedOffset(String word) {
    int at = word.indexOf('@');
    return new TimedOffset(
        Long.parseLong(word.substring(at + 1)), Long.parseLong(word.substring(0, at)));
  }

  private static List<Extent> extents(List<String> segments, List<String> timestamps) {
    List<Extent> all = new ArrayList<>(segments.size());
    for (int i = 0; i < segments.size(); i++) {
      boolean isKnown = i < timestamps.size() && !timestamps.get(i).equals(UNKNOWN);
      all.add(
          extent(segments.get(i))
              .withLargest(
                  isKnown ? Optional.of(timedOffset(timestamps.get(i))) : Optional.empty()));
    }
    return all;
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
    return new Extent(
        Long.parseLong(parts[0]), Integer.parseInt(parts[1]), aborted, version, Optional.empty());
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
