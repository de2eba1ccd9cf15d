package io.dure.log.segment;

import io.dure.base.DiskException;
import io.dure.log.index.IndexKind;
import io.dure.log.index.IndexPage;
import io.dure.log.index.IndexView;
import io.dure.log.index.StoredIndex;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The aborted transactions of a segment as of one moment, for any thread. All methods block.
 *
 * @param marks the known checksums of prefixes of the file, ascending. The first is of no entry,
 *     and the last is of all stored entries
 */
public record AbortedView(IndexView index, List<Mark> marks) {
  private static final int MAX_CACHED_ENTRIES = 4 * IndexPage.ENTRIES;

  /**
   * A file is divided into between one and two times this many parts, each of which can be verified
   * alone.
   */
  private static final int PARTS = 8;

  /**
   * The checksum of the first {@code count} entries, none of whose markers is above {@code marker}.
   */
  record Mark(int count, int crc, long marker) {
    static final Mark START = new Mark(0, 0, -1);
  }

  /** What a scan has verified: further marks, and the first entries that it has passed on. */
  record Verified(List<Mark> marks, Optional<IndexPage> page) {}

  /**
   * Passes on the transactions whose marker is at or after {@code from}, in that order, while
   * {@code continues} returns true. They are verified only when this method returns.
   *
   * @throws DiskException if the file does not match its checksum
   */
  public void scan(long from, Predicate<AbortedTxn> continues) {
    verifiedScan(from, continues);
  }

  /** Returns the distance between the marks of a file with this many entries. */
  static int markInterval(int count) {
    return Integer.highestOneBit(Math.max(IndexPage.ENTRIES, count / PARTS));
  }

  Verified verifiedScan(long from, Predicate<AbortedTxn> continues) {
    var scan = new Scan(from, continues);
    if (scan.count < index.stored()) {
      try (StoredIndex file = index.open()) {
        for (Mark mark : marks) {
          if (mark.count() > scan.count && scan.isWanted) {
            scan.verifyUpTo(mark, file);
          }
        }
      }
    }
    IndexPage tail = index.tail();
    for (int i = index.stored(); i < tail.end(); i++) {
      scan.offer(AbortedIndex.decode(tail.slice(i, i + 1)));
    }
    return new Verified(scan.learned, scan.page());
  }

  private final class Scan {
    private final long from;
    private final Predicate<AbortedTxn> continues;
    private final List<Mark> learned = new ArrayList<>();
    private final ByteBuffer kept =
        ByteBuffer.allocate(
            Math.min(index.stored(), MAX_CACHED_ENTRIES) * IndexKind.ABORTED.entryBytes);
    private int keptFirst;
    private boolean isWanted = true;
    private int count;
    private int crc;

    Scan(long from, Predicate<AbortedTxn> continues) {
      this.from = from;
      this.continues = continues;
      for (Mark mark : marks) {
        if (mark.marker() < from) {
          count = mark.count();
          crc = mark.crc();
        }
      }
      keptFirst = count;
    }

    void verifyUpTo(Mark expected, StoredIndex file) {
      while (count < expected.count()) {
        IndexPage page = file.read(count, Math.min(MAX_CACHED_ENTRIES, expected.count() - count));
        while (count < page.end()) {
          add(page.slice(count, count + 1));
        }
      }
      if (crc != expected.crc()) {
        throw DiskException.corrupt(index.path() + " does not match its checksum");
      }
    }

    private void add(ByteBuffer entry) {
      AbortedTxn aborted = AbortedIndex.decode(entry);
      // A large file is cached from the entry before the first wanted one, which proves that none
      // is missing.
      if (aborted.lastOffset() < from && index.stored() > IndexPage.ENTRIES) {
        kept.clear();
        keptFirst = count;
      }
      if (kept.hasRemaining()) {
        kept.put(entry.duplicate());
      }
      crc = AbortedIndex.crcOf(entry, crc);
      count++;
      if (count % markInterval(index.stored()) == 0) {
        learned.add(new Mark(count, crc, aborted.lastOffset()));
      }
      offer(aborted);
    }

    void offer(AbortedTxn aborted) {
      isWanted = isWanted && (aborted.lastOffset() < from || continues.test(aborted));
    }

    Optional<IndexPage> page() {
      int entries = kept.position() / IndexKind.ABORTED.entryBytes;
      return Optional.of(new IndexPage(IndexKind.ABORTED, keptFirst, keptFirst + entries, kept))
          .filter(_ -> entries > 0);
    }
  }
}
