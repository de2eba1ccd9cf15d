package io.dure.log.segment;

import io.dure.log.index.IndexField;
import io.dure.log.index.IndexFile;
import io.dure.log.index.IndexKind;
import io.dure.log.index.IndexPage;
import io.dure.log.index.IndexView;
import io.dure.log.index.LogFiles;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The transactions whose abort marker is in a segment, in Kafka's format. Each entry contains a
 * version, the producer ID, the transaction's first offset, the marker's offset and the last stable
 * offset at that time. Entries are ordered by marker offset.
 *
 * <p>Unlike the other indexes, which are hints, this index must be complete, because a missing
 * entry would expose aborted records to readers. The recovery point therefore stores the number of
 * entries and their checksum, and every read of the file is verified. If the file does not match,
 * it is rebuilt from the batches. Confined like its {@link IndexFile}.
 */
public final class AbortedIndex {
  private static final short VERSION = 0;
  private static final int MAX_UNWRITTEN = 30;

  /** The number of entries and a CRC-32C that covers all of them. */
  record Checksum(int count, int crc) {
    static final Checksum NONE = new Checksum(0, 0);
  }

  private final IndexFile file;
  private int crc;

  /** The checksum of the entries in the file. */
  private int storedCrc;

  /** The marks within the file that scans have found. */
  private List<AbortedView.Mark> marks = List.of();

  private boolean isStale;
  private boolean isRebuilt;

  AbortedIndex(LogFiles files, long base, String staging, Checksum stored) {
    this.file = new IndexFile(files, IndexKind.ABORTED, base, staging, stored.count());
    this.crc = stored.crc();
    this.storedCrc = stored.crc();
  }

  /** Returns an empty index that any one thread may fill, and that then replaces the segment's. */
  public static AbortedIndex staged(LogFiles files, long base) {
    var index = new AbortedIndex(files, base, files.nextStaging(), Checksum.NONE);
    index.isRebuilt = true;
    return index;
  }

  public IndexFile file() {
    return file;
  }

  Checksum sum() {
    return file.count() == 0 ? Checksum.NONE : new Checksum(file.count(), crc);
  }

  public void add(AbortedTxn aborted) {
    storedCrc = storedCrc();
    ByteBuffer entry = encode(aborted);
    crc = crcOf(entry, crc);
    file.append().put(entry);
    file.writeIfDue(MAX_UNWRITTEN);
  }

  private int storedCrc() {
    return file.unwritten() == 0 ? crc : storedCrc;
  }

  public AbortedView view() {
    IndexView index = file.view();
    List<AbortedView.Mark> all = new ArrayList<>(List.of(AbortedView.Mark.START));
    all.addAll(marks);
    all.add(new AbortedView.Mark(index.stored(), storedCrc(), Long.MAX_VALUE));
    return new AbortedView(index, all);
  }

  /** Like {@link AbortedView#scan}, but returns false at the first entry that is not in memory. */
  public boolean scanCached(long from, Predicate<AbortedTxn> continues) {
    long seen = from - 1;
    Optional<IndexPage> next = file.cached(IndexField.MARKER, seen);
    while (next.isPresent()) {
      IndexPage page = next.get();
      for (int i = page.floor(IndexField.MARKER, seen) + 1; i < page.end(); i++) {
        AbortedTxn aborted = decode(page.slice(i, i + 1));
        if (!continues.test(aborted)) {
          return true;
        }
        seen = aborted.lastOffset();
      }
      if (page.end() == file.count()) {
        return true;
      }
      next =
          page.end() >= file.tail().first()
              ? Optional.of(file.tail())
              : file.cached(IndexField.MARKER, seen);
    }
    return false;
  }

  /**
   * Prepares a scan for another thread. Its result caches what the scan has verified, and must run
   * on the event loop unless the segment has changed.
   */
  public Supplier<Runnable> scanLater(long from, Predicate<AbortedTxn> continues) {
    AbortedView view = view();
    return () -> {
      AbortedView.Verified verified = view.verifiedScan(from, continues);
      return () -> remember(verified);
    };
  }

  private void remember(AbortedView.Verified verified) {
    verified.page().ifPresent(file::cache);
    marks =
        Stream.concat(marks.stream(), verified.marks().stream())
            .filter(it -> it.count() % AbortedView.markInterval(file.count()) == 0)
            .distinct()
            .sorted(Comparator.comparingInt(AbortedView.Mark::count))
            .toList();
  }

  /**
   * Returns the checksum of the entries whose marker is below {@code end}. Writes and reads the
   * file.
   */
  Checksum sumBelow(long end) {
    file.write();
    AbortedView view = view();
    AbortedView.Mark start =
        view.marks().reversed().stream().filter(it -> it.marker() < end).findFirst().orElseThrow();
    Checksum[] sum = {new Checksum(start.count(), start.crc())};
    view.scan(
        start.marker() + 1,
        it -> {
          if (it.lastOffset() < end) {
            sum[0] = new Checksum(sum[0].count() + 1, crcOf(encode(it), sum[0].crc()));
          }
          return it.lastOffset() < end;
        });
    return sum[0];
  }

  /** Returns whether the index must be rebuilt before it is read. */
  public boolean isStale() {
    return isStale;
  }

  /** Has the index rebuilt on its next use. Returns false if it was just rebuilt. */
  public boolean invalidate() {
    boolean mayBeWrong = !isStale && !isRebuilt;
    isStale = true;
    return mayBeWrong;
  }

  private static ByteBuffer encode(AbortedTxn aborted) {
    return ByteBuffer.allocate(IndexKind.ABORTED.entryBytes)
        .putShort(VERSION)
        .putLong(aborted.producerId())
        .putLong(aborted.firstOffset())
        .putLong(aborted.lastOffset())
        .putLong(aborted.lastStable())
        .flip();
  }

  static AbortedTxn decode(ByteBuffer entry) {
    return new AbortedTxn(
        entry.getLong(2), entry.getLong(10), entry.getLong(18), entry.getLong(26));
  }

  /** Returns the checksum of an entry, chained to the checksum of all preceding entries. */
  static int crcOf(ByteBuffer entry, int before) {
    var sum = new CRC32C();
    sum.update(ByteBuffer.allocate(4).putInt(before).flip());
    sum.update(entry.duplicate());
    return (int) sum.getValue();
  }
}
