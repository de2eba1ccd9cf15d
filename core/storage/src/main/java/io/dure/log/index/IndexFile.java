package io.dure.log.index;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.Identity;
import io.dure.log.files.Load;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * An index whose entries are in its file, except for the newest. They are written a page at a time
 * and not flushed, because they can be rebuilt from the segment.
 *
 * <p>Confined to the log's event loop. A <em>staged</em> index has a temporary name and bypasses
 * the cache, so another thread may fill it until it is {@linkplain #install installed}.
 */
public final class IndexFile implements IndexReader {
  private static final byte[] NO_ENTRIES = {};

  private final LogFiles files;
  private final IndexKind kind;
  private final long base;
  private String staging;

  /** Replaced whenever stored entries change, so that a load that was in progress is ignored. */
  private IndexCache.Pages pages = new IndexCache.Pages();

  private int stored;
  private int count;

  /** Whether the file is known to end after the stored entries. */
  private boolean isTrimmed;

  /** The entries from {@link #tailFirst}. Pages share the array, so it is never overwritten. */
  private byte[] tail = NO_ENTRIES;

  private int tailFirst;

  /**
   * Continues the first {@code stored} entries of a file.
   *
   * @param staging the suffix of a staged index, or an empty string
   */
  public IndexFile(LogFiles files, IndexKind kind, long base, String staging, int stored) {
    this.files = files;
    this.kind = kind;
    this.base = base;
    this.staging = staging;
    this.stored = stored;
    this.count = stored;
    this.tailFirst = stored;
  }

  /** Continues a file after the last entry of a page. */
  public static IndexFile after(LogFiles files, IndexKind kind, long base, IndexPage last) {
    var index = new IndexFile(files, kind, base, "", last.end());
    index.endAt(last, last.end());
    return index;
  }

  public int count() {
    return count;
  }

  public int unwritten() {
    return count - stored;
  }

  public IndexPage tail() {
    return new IndexPage(kind, tailFirst, count, ByteBuffer.wrap(tail));
  }

  public IndexView view() {
    return new IndexView(files.disk(), kind, path(), stored, tail());
  }

  private String path() {
    return files.pathOf(base, kind.suffix) + staging;
  }

  /** Adds an entry, and returns a buffer into which the caller puts its fields. */
  public ByteBuffer append() {
    int at = (count++ - tailFirst) * kind.entryBytes;
    if (at == tail.length) {
      tail = Arrays.copyOf(tail, 2 * at + kind.entryBytes);
    }
    return ByteBuffer.wrap(tail, at, kind.entryBytes);
  }

  /** Like {@link #pageOf}, but returns empty if the page is not in memory. */
  public Optional<IndexPage> cached(IndexField field, long wanted) {
    IndexPage newest = tail();
    return newest.startsBefore(field, wanted)
        ? Optional.of(newest)
        : files.cache().floor(pages, field, wanted).filter(it -> it.covers(field, wanted, stored));
  }

  public void cache(IndexPage page) {
    files.cache().put(pages, page);
  }

  @Override
  public IndexPage pageOf(IndexField field, long wanted) {
    return cached(field, wanted)
        .orElseGet(() -> {
          var load = new PageLoad(field, wanted);
          files.loader().require(load);
          return load.page.orElseThrow();
        });
  }

  /**
   * Drops the entries whose field exceeds {@code last}. The next {@link #write} shortens the file.
   */
  public void truncate(IndexField field, long last) {
    IndexPage page = pageOf(field, last);
    int kept = page.floor(field, last) + 1;
    if (kept > stored) {
      tail = Arrays.copyOf(tail, (kept - tailFirst) * kind.entryBytes);
      count = kept;
    } else {
      release();
      isTrimmed = false;
      endAt(page, kept);
    }
  }

  /** Sets the number of entries, which are all in the file, and keeps the last in memory. */
  private void endAt(IndexPage page, int end) {
    stored = end;
    count = end;
    tailFirst = Math.max(page.first(), end - 1);
    tail = new byte[(end - tailFirst) * kind.entryBytes];
    page.slice(tailFirst, end).get(tail);
  }

  /**
   * Writes the new entries if there are at least {@code least}. A lack of space or descriptors only
   * postpones this, because the log soon stops growing then.
   */
  public void writeIfDue(int least) {
    try {
      if (unwritten() >= least) {
        write();
      }
    } catch (DiskException e) {
      if (!e.isTransient()) {
        throw e;
      }
    }
  }

  /** Updates the file without flushing the new entries, and creates it if necessary. */
  public void write() {
    if (isTrimmed && unwritten() == 0) {
      return;
    }
    IndexPage page = tail();
    long position = (long) stored * kind.entryBytes;
    try (DiskFile file = files.disk().open(path())) {
      if (!isTrimmed && file.size() > position) {
        // These entries describe lost batches, and must not reappear under a later recovery point.
        file.resize(position);
        file.flush();
      }
      isTrimmed = true;
      if (unwritten() > 0) {
        file.write(position, page.slice(stored, count));
      }
    }
    // Readers close behind the producers need these entries. Lookups by time read the file.
    if (unwritten() > 0 && staging.isEmpty() && kind != IndexKind.TIMES) {
      ByteBuffer exact =
          ByteBuffer.wrap(Arrays.copyOf(tail, (count - tailFirst) * kind.entryBytes));
      cache(new IndexPage(kind, tailFirst, count, exact));
    }
    endAt(page, count);
  }

  /** See {@link DiskFile#checkAppendable}. */
  public void checkAppendable() {
    Optional<DiskFile> found = stored == 0 ? Optional.empty() : files.disk().openExisting(path());
    if (found.isPresent()) {
      try (DiskFile file = found.get()) {
        DiskFile.checkAppendable(file, (long) stored * kind.entryBytes);
      }
    }
  }

  /** Gives a staged index the name of the index that it replaces. */
  public void install() {
    String name = files.pathOf(base, kind.suffix);
    files.remover().remove(name);
    if (files.disk().exists(path())) {
      files.disk().rename(path(), name);
    }
    staging = "";
  }

  /** Deletes a staged index. */
  public void discard() {
    files.disk().delete(path());
  }

  /** Removes the pages from the cache. */
  public void release() {
    files.cache().clear(pages);
    pages = new IndexCache.Pages();
  }

  private final class PageLoad implements Load {
    private final IndexCache.Pages version = pages;
    private final IndexView view = view();
    private final IndexField field;
    private final long wanted;
    private Optional<IndexPage> page = Optional.empty();

    PageLoad(IndexField field, long wanted) {
      this.field = field;
      this.wanted = wanted;
    }

    @Override
    public Object key() {
      return List.of(version, field, wanted);
    }

    @Override
    public boolean step() {
      page = Optional.of(view.pageOf(field, wanted));
      return true;
    }

    @Override
    public void complete() {
      if (Identity.same(version, pages)) {
        // Pages that were read at different times may contradict each other if the file is damaged.
        cache(page.orElseThrow());
        if (view.stored() == stored && cached(field, wanted).isEmpty()) {
          throw DiskException.corrupt(view.path() + " is out of order");
        }
      }
    }
  }
}
