package io.dure.log.compaction;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.segment.BatchReader;
import io.dure.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * Reads the batches of adjacent segments, with at most one open file. Confined to one thread at a
 * time.
 */
final class SourceReader implements AutoCloseable {
  /** Indicates that a source segment is corrupt or missing. The log may have deleted it. */
  static final class Unreadable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The base offset of the segment. */
    final long segment;

    Unreadable(long segment, DiskException cause) {
      super(cause.getMessage(), cause);
      this.segment = segment;
    }
  }

  private record Open(DiskFile file, BatchReader batches) {}

  private final Compaction.Start start;
  private final ArrayDeque<Compaction.Source> remaining = new ArrayDeque<>();
  private Optional<Open> open = Optional.empty();

  SourceReader(Compaction.Start start, List<Compaction.Source> sources) {
    this.start = start;
    sources.stream().filter(source -> source.sizeBytes() > 0).forEach(remaining::add);
  }

  boolean hasMore() {
    return !remaining.isEmpty();
  }

  /** Returns the next batch, which is valid until the next call. */
  ByteBuffer next() {
    Compaction.Source source = remaining.element();
    try {
      if (open.isEmpty()) {
        open = Optional.of(open(source));
      }
      ByteBuffer batch = open.get().batches().next();
      if (!open.get().batches().hasMore()) {
        close();
        remaining.remove();
      }
      return batch;
    } catch (DiskException e) {
      throw e.isTransient() ? e : new Unreadable(source.base(), e);
    }
  }

  private Open open(Compaction.Source source) {
    String path = start.directory() + "/" + Segment.name(source.base());
    DiskFile file =
        start
            .disk()
            .openExisting(path)
            .orElseThrow(() -> DiskException.corrupt(path + " is missing"));
    return new Open(
        file, new BatchReader(file, 0, source.sizeBytes(), source.base(), start.history()));
  }

  /** Skips the segments that end at or before {@code offset}. Returns whether there were any. */
  boolean skipTo(long offset) {
    int before = remaining.size();
    while (hasMore() && remaining.element().end() <= offset) {
      close();
      remaining.remove();
    }
    return remaining.size() < before;
  }

  @Override
  public void close() {
    open.ifPresent(it -> it.file().close());
    open = Optional.empty();
  }
}
