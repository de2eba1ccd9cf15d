package io.dure.log.index;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the first {@code count} entries of an open index file. All methods block. */
public record StoredIndex(IndexKind kind, DiskFile file, int count)
    implements IndexReader, AutoCloseable {
  /** The count that stands for all entries of the file. */
  public static final int ALL = -1;

  /** Opens a file that must exist. */
  public static StoredIndex open(Disk disk, IndexKind kind, String path, int count) {
    DiskFile file =
        disk.openExisting(path).orElseThrow(() -> DiskException.corrupt(path + " is missing"));
    return new StoredIndex(
        kind, file, count == ALL ? (int) (file.size() / kind.entryBytes) : count);
  }

  /** Pages overlap by one entry, which shows that the next page is not needed. */
  @Override
  public IndexPage pageOf(IndexField field, long wanted) {
    int first =
        IndexPage.ENTRIES
            * IndexPage.lastMatch(
                1,
                Math.ceilDiv(count, IndexPage.ENTRIES),
                number -> read(number * IndexPage.ENTRIES, 1).startsBefore(field, wanted));
    return read(first, IndexPage.ENTRIES + 1);
  }

  /** Reads up to {@code most} entries, and checks their order. */
  public IndexPage read(int first, int most) {
    int end = Math.min(count, first + most);
    ByteBuffer bytes = ByteBuffer.allocate((end - first) * kind.entryBytes);
    var page = new IndexPage(kind, first, end, bytes);
    if (file.read((long) first * kind.entryBytes, bytes) < bytes.capacity() || !page.ascends()) {
      throw DiskException.corrupt(
          "%s is corrupt between the entries %d and %d".formatted(file.name(), first, end));
    }
    return page;
  }

  public IndexPage lastPage() {
    return read(Math.max(0, count - IndexPage.ENTRIES), IndexPage.ENTRIES);
  }

  /**
   * Returns the last page or, if a power loss has taken that, the page before the first invalid
   * one.
   */
  public IndexPage lastValidPage() {
    return ifValid(this::lastPage).orElseGet(this::endOfValidPrefix);
  }

  private IndexPage endOfValidPrefix() {
    IndexPage valid = read(0, 0);
    while (valid.end() < count) {
      int first = Math.max(0, valid.end() - 1);
      Optional<IndexPage> next = ifValid(() -> read(first, IndexPage.ENTRIES));
      if (next.isEmpty()) {
        break;
      }
      valid = next.get();
    }
    return valid;
  }

  private static Optional<IndexPage> ifValid(Supplier<IndexPage> read) {
    try {
      return Optional.of(read.get());
    } catch (DiskException e) {
      if (!e.isCorrupt() || e.unreadable().isPresent()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    file.close();
  }
}
