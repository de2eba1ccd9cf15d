package io.dure.share.core;

import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * The keys and delivery times of records that were not due when their pages were stored. A new
 * leader takes them from here instead of from the log, where old records are far apart and may be
 * remote or unavailable. Immutable.
 *
 * <p>They are stored for delayed records, and for the records that these block, while there are at
 * most 4,096 of a kind. With key order, this includes delayed records that have become due. Storing
 * more would enlarge every write. Beyond that number, a leader without key order skips the pages
 * that have nothing due, and reads all other records from the log.
 */
final class KnownRecords {
  /** A share-partition stores this many delayed records, and as many blocked ones. */
  static final int MAX_STORED = 4_096;

  static final KnownRecords NONE = new Builder().build();

  private static final int MAX_LOADED = 4 * MAX_STORED;
  private static final int RECORD_BYTES = 3 * Long.BYTES + 1;
  private static final int KEY_ORDER = 1;
  private static final int READ_COMMITTED = 2;
  private static final int DELIVERY_TIMES = 4;
  private static final int HAS_KEY = 8;

  /**
   * One record.
   *
   * @param mode the {@linkplain #mode settings} with which it was read, and is valid
   * @param key the hash of its key, if it is subject to key order
   */
  record Known(long offset, int mode, OptionalLong key, long dueMs) {}

  private final long[] offsets;
  private final long[] keys;
  private final long[] dueMs;
  private final byte[] flags;

  private KnownRecords(List<Known> ascending) {
    offsets = ascending.stream().mapToLong(Known::offset).toArray();
    keys = ascending.stream().mapToLong(it -> it.key().orElse(0)).toArray();
    dueMs = ascending.stream().mapToLong(Known::dueMs).toArray();
    flags = new byte[ascending.size()];
    int i = 0;
    for (Known known : ascending) {
      flags[i++] = (byte) (known.mode() | (known.key().isPresent() ? HAS_KEY : 0));
    }
  }

  /** Combines the settings that determine what a scan finds. */
  static int mode(ShareSettings settings, boolean readsTimes) {
    return (settings.keyOrder() ? KEY_ORDER : 0)
        | (settings.readCommitted() ? READ_COMMITTED : 0)
        | (readsTimes ? DELIVERY_TIMES : 0);
  }

  boolean isEmpty() {
    return offsets.length == 0;
  }

  Optional<Known> find(long offset, int mode) {
    int index = Arrays.binarySearch(offsets, offset);
    return index < 0 ? Optional.empty() : Optional.of(get(index)).filter(it -> it.mode() == mode);
  }

  private Known get(int index) {
    OptionalLong key =
        (flags[index] & HAS_KEY) == 0 ? OptionalLong.empty() : OptionalLong.of(keys[index]);
    return new Known(offsets[index], flags[index] & ~HAS_KEY, key, dueMs[index]);
  }

  /** Returns the records from {@code from} (inclusive) to {@code to} (exclusive). */
  List<Known> within(long from, long to) {
    return IntStream.range(ceiling(from), ceiling(Math.max(from, to))).mapToObj(this::get).toList();
  }

  private int ceiling(long offset) {
    int index = Arrays.binarySearch(offsets, offset);
    return index < 0 ? -index - 1 : index;
  }

  long sizeBytes() {
    return (long) RECORD_BYTES * offsets.length;
  }

  /**
   * Returns the records to store with a page: those that its arrays know to wait, and those of this
   * instance that still are on its shelf.
   */
  KnownRecords of(Page page, int mode) {
    List<Known> found = new ArrayList<>();
    boolean mayWait = page.counts.delayed + page.counts.blocked > 0 || page.keys.length > 0;
    if (mayWait && page.totals.delayed <= MAX_STORED) {
      for (int i = 0; i < page.size; i++) {
        var record = new PendingRecord(page, i);
        if (wouldStore(record)) {
          OptionalLong key =
              record.is(PendingRecord.Flag.CHAINED)
                  ? OptionalLong.of(record.key())
                  : OptionalLong.empty();
          found.add(new Known(record.offset(), mode, key, record.dueMs()));
        }
      }
    }
    if (!isEmpty()) {
      page.shelf.forEach((first, length, code, _) -> {
        if (RecordCode.state(code) == RecordState.UNSCANNED) {
          found.addAll(within(first, first + length));
        }
      });
      found.sort(Comparator.comparingLong(Known::offset));
    }
    return found.isEmpty() ? NONE : new KnownRecords(found);
  }

  /** Returns whether a record that is not shelved is stored with its page. */
  boolean wouldStore(PendingRecord record) {
    StateCounts all = record.page().totals;
    boolean keepsBlocked = all.blocked <= MAX_STORED && (all.delayed > 0 || !isEmpty());
    // A record that has become due may still be unavailable, and no later one can pass it without
    // its key.
    boolean keepsDue =
        record.is(PendingRecord.Flag.CHAINED)
            && record.dueMs() > 0
            && all.delayed + all.available <= MAX_STORED;
    return all.delayed <= MAX_STORED
        && ((record.state() == RecordState.AVAILABLE && keepsDue)
            || record.state() == RecordState.DELAYED
            || (record.state() == RecordState.BLOCKED && keepsBlocked));
  }

  /** Writes the form that {@code docs/design/formats.md} describes. */
  void write(FieldWriter out) {
    out.varint(offsets.length);
    for (int i = 0; i < offsets.length; i++) {
      out.varlong(offsets[i] - (i == 0 ? 0 : offsets[i - 1])).int8(flags[i]).varlong(dueMs[i]);
      if ((flags[i] & HAS_KEY) != 0) {
        out.int64(keys[i]);
      }
    }
  }

  /**
   * Reads the result of {@link #write}.
   *
   * @throws MalformedData if it is invalid
   */
  static KnownRecords read(FieldReader in) {
    var all = new Builder();
    long offset = 0;
    for (int left = in.varint(); left > 0; left--) {
      offset += in.varlong();
      int flags = in.int8();
      long dueMs = in.varlong();
      OptionalLong key =
          (flags & HAS_KEY) == 0 ? OptionalLong.empty() : OptionalLong.of(in.int64());
      all.add(List.of(new Known(offset, flags & ~HAS_KEY, key, dueMs)));
    }
    return all.build();
  }

  /** Collects records in ascending order. Beyond a limit, it omits them. */
  static final class Builder {
    private final List<Known> all = new ArrayList<>();

    Builder add(List<Known> more) {
      for (Known known : more) {
        if (!all.isEmpty() && known.offset() <= all.getLast().offset()) {
          throw new MalformedData("invalid offsets in a share group's page");
        } else if (all.size() < MAX_LOADED) {
          all.add(known);
        }
      }
      return this;
    }

    KnownRecords build() {
      return new KnownRecords(all);
    }
  }
}
