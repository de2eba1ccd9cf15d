package io.dure.backup.format;

import static java.util.HexFormat.fromHexDigits;
import static java.util.HexFormat.fromHexDigitsToLong;

import io.dure.backup.core.Gap;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.BucketReader;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The keys in the backup of one cluster. They are also its index: the newest claim and the newest
 * series of a partition are listed first, and the chunks of a series in the order of their ends.
 */
public final class Keys {
  public static final String CLAIMS = "claims/";
  public static final String DAMAGE = "damage/";
  public static final String LOGS = "log/";
  public static final String POINTS = "points/";
  public static final String PURGED = "purged/";

  /** Appended to a prefix, follows all of its keys. */
  public static final String LAST = "~";

  private static final int MAX_MARKER_PAGES = 10;
  private static final int CLAIMS_PAGE = 10;
  private static final HexFormat HEX = HexFormat.of();
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private static final Pattern CHUNK =
      Pattern.compile(
          "log/([0-9a-f-]{36})/(\\d{1,9})/([0-9a-f]{16})-([0-9a-f]{8})/(\\d{19})_(\\d{19})_(\\d{1,10})_(-1|\\d{1,19})_(\\d{1,10})");

  private static final Pattern MARKER =
      Pattern.compile(
          "damage/([0-9a-f-]{36})/(\\d{1,9})/([0-9a-f]{16})-([0-9a-f]{8})/(\\d{19})_(\\d{19})(_accepted)?");
  private static final Pattern CLAIM = Pattern.compile("claims/([0-9a-f]{16})_([0-9a-f-]{36})");

  public record ChunkKey(PartitionId partition, Chunk chunk) {
    /** Returns whether the object has the size in its key, which an interrupted copy has not. */
    public boolean isComplete(BucketReader.Entry entry) {
      return chunk.sizeBytes() == entry.sizeBytes() && chunk.from() < chunk.end();
    }
  }

  /**
   * A marker for offsets that could not be read.
   *
   * @param isAccepted whether it says that an operator has given them up
   */
  public record DamageKey(Gap gap, boolean isAccepted) {}

  public record ClaimKey(long sequence, UUID token) {}

  private Keys() {}

  public static String ofTopic(TopicId topic) {
    return LOGS + topic.value() + "/";
  }

  public static String ofPartition(PartitionId partition) {
    return ofTopic(partition.topic()) + partition.index() + "/";
  }

  public static String ofSeries(PartitionId partition, ChunkSeries series) {
    String name = HEX.toHexDigits(~series.number()) + "-" + HEX.toHexDigits(~series.epoch());
    return ofPartition(partition) + name + "/";
  }

  /** Returns a key that directly precedes the chunks whose last offset is at least this one. */
  public static String before(PartitionId partition, ChunkSeries series, long offset) {
    return ofSeries(partition, series) + digits(offset);
  }

  public static String ofChunk(PartitionId partition, Chunk chunk) {
    String rest = chunk.epoch() + "_" + chunk.maxTimestampMs() + "_" + chunk.sizeBytes();
    return before(partition, chunk.series(), chunk.end() - 1)
        + "_"
        + digits(chunk.from())
        + "_"
        + rest;
  }

  private static String digits(long offset) {
    String text = Long.toString(offset);
    return "0".repeat(Math.max(0, 19 - text.length())) + text;
  }

  /** Returns empty for an object that is not a chunk, which the backup then leaves alone. */
  public static Optional<ChunkKey> chunk(String key) {
    return parse(CHUNK, key, Keys::chunkOf);
  }

  /** Like {@link #chunk}, but also empty if the object does not have the size in its key. */
  public static Optional<ChunkKey> completeChunk(BucketReader.Entry entry) {
    return chunk(entry.key()).filter(it -> it.isComplete(entry));
  }

  private static ChunkKey chunkOf(Matcher it) {
    long[] n = IntStream.rangeClosed(5, 9).mapToLong(i -> Long.parseLong(it.group(i))).toArray();
    var chunk = new Chunk(seriesOf(it), n[1], n[0] + 1, Integer.parseInt(it.group(7)), n[3], n[4]);
    return new ChunkKey(partitionOf(it), chunk);
  }

  public static String ofDamage(DamageKey marker) {
    Gap gap = marker.gap();
    String series = ofSeries(gap.partition(), gap.series()).substring(LOGS.length());
    String offsets = digits(gap.from()) + "_" + digits(gap.end());
    return DAMAGE + series + offsets + (marker.isAccepted() ? "_accepted" : "");
  }

  /** Returns the first markers of damage in a backup. */
  public static List<DamageKey> damage(BucketReader bucket) {
    List<DamageKey> markers = new ArrayList<>();
    String after = "";
    for (int pages = 0; pages < MAX_MARKER_PAGES; pages++) {
      List<BucketReader.Entry> page = bucket.list(DAMAGE, after, BucketReader.PAGE);
      page.forEach(it -> parse(MARKER, it.key(), Keys::damageOf).ifPresent(markers::add));
      if (page.size() < BucketReader.PAGE) {
        break;
      }
      after = page.getLast().key();
    }
    return markers;
  }

  private static DamageKey damageOf(Matcher it) {
    long from = Long.parseLong(it.group(5));
    long end = Long.parseLong(it.group(6));
    return new DamageKey(new Gap(partitionOf(it), seriesOf(it), from, end), it.group(7) != null);
  }

  private static PartitionId partitionOf(Matcher it) {
    return new PartitionId(
        new TopicId(UUID.fromString(it.group(1))), Integer.parseInt(it.group(2)));
  }

  private static ChunkSeries seriesOf(Matcher it) {
    return new ChunkSeries(~fromHexDigitsToLong(it.group(3)), ~fromHexDigits(it.group(4)));
  }

  public static String ofClaim(long sequence, UUID token) {
    return CLAIMS + HEX.toHexDigits(~sequence) + "_" + token;
  }

  /** Returns the newest claim in a backup. Further requests are needed only to skip other files. */
  public static Optional<ClaimKey> newestClaim(BucketReader bucket) {
    for (String after = ""; ; ) {
      List<BucketReader.Entry> page = bucket.list(CLAIMS, after, CLAIMS_PAGE);
      Optional<ClaimKey> newest = page.stream().flatMap(it -> claim(it.key()).stream()).findFirst();
      if (newest.isPresent() || page.size() < CLAIMS_PAGE) {
        return newest;
      }
      after = page.getLast().key();
    }
  }

  /** Returns the newest claim, and fails if the location has none. */
  public static ClaimKey requireClaim(BucketReader bucket) {
    return newestClaim(bucket).orElseThrow(() -> BackupException.disappeared(bucket.urlOf("")));
  }

  public static Optional<ClaimKey> claim(String key) {
    return parse(
        CLAIM,
        key,
        it -> new ClaimKey(~fromHexDigitsToLong(it.group(1)), UUID.fromString(it.group(2))));
  }

  private static <T> Optional<T> parse(Pattern pattern, String key, Function<Matcher, T> read) {
    try {
      return Optional.of(pattern.matcher(key)).filter(Matcher::matches).map(read);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns the key of the marker that distinguishes a purged topic from missing objects. */
  public static String ofPurged(TopicId topic) {
    return PURGED + topic.value();
  }

  /** Returns the keys of all such markers. */
  public static Set<String> purged(BucketReader bucket) {
    return Set.copyOf(bucket.listAll(PURGED).stream().map(BucketReader.Entry::key).toList());
  }

  public static String pointName(long timeMs) {
    return TIME.format(Instant.ofEpochMilli(timeMs));
  }

  /** Returns the time of the point with this name, or empty if it is not such a name. */
  public static Optional<Long> pointTimeMs(String name) {
    try {
      return Optional.of(Instant.from(TIME.parse(name)).toEpochMilli())
          .filter(ms -> pointName(ms).equals(name));
    } catch (DateTimeParseException | ArithmeticException e) {
      return Optional.empty();
    }
  }

  /** Returns the times of all points, in ascending order. */
  public static List<Long> points(BucketReader bucket) {
    return bucket.listAll(POINTS).stream()
        .flatMap(it -> pointTimeMs(it.key().substring(POINTS.length())).stream())
        .toList();
  }
}
