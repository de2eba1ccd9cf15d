package io.dure.backup.read;

import io.dure.backup.format.ChunkFooter;
import io.dure.backup.store.BackupException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Finds the chunks of a series for ascending offsets, and passes over those that are damaged if
 * others have the same offsets. Its methods block, and throw {@link GapException}. Not thread-safe.
 */
public final class SeriesCursor {
  private final Series series;
  private final Deque<StoredChunk> chain;
  private final Map<StoredChunk, String> rejected = new LinkedHashMap<>();

  /** A chunk with its footer. */
  public record Opened(StoredChunk stored, ChunkFooter footer) {
    /** Returns the verified batches of one block that have offsets in this range. Blocks. */
    public ByteBuffer block(long from, long end) {
      ChunkFooter.Range range = footer.range(from, end, 0);
      long limit = Math.min(end, range.end());
      ByteBuffer bytes = stored.get(range.position(), range.sizeBytes());
      var batches = VerifiedBatches.of(bytes, this, range, from, limit, false);
      if (batches.end() < limit) {
        throw BackupException.damaged(stored.url(), "it has no batch at offset " + batches.end());
      }
      return bytes.slice(batches.position(), batches.limit() - batches.position());
    }
  }

  public SeriesCursor(Series series) {
    this(series, List.of());
  }

  /**
   * @param known chunks that need not be listed again
   */
  SeriesCursor(Series series, List<StoredChunk> known) {
    this.series = series;
    this.chain = new ArrayDeque<>(known);
  }

  /** Returns the chunk that contains the offset, which may not have been read or listed yet. */
  public StoredChunk at(long offset) {
    while (!chain.isEmpty() && !chain.getFirst().contains(offset)) {
      chain.removeFirst();
    }
    if (chain.isEmpty()) {
      chain.addAll(series.chain(offset, rejected, Series.Use.SEARCH));
    }
    return chain.getFirst();
  }

  /** Like {@link #at}, but the chunk is known to exist. */
  public StoredChunk listedAt(long offset) {
    if (chain.stream().noneMatch(it -> it.contains(offset))) {
      chain.clear();
      chain.addAll(series.listedChain(offset, rejected, Series.Use.SEARCH));
    }
    return at(offset);
  }

  public Opened open(long offset) {
    return read(offset, this::open);
  }

  public Opened open(StoredChunk stored) {
    return new Opened(stored, series.footer(stored));
  }

  /** Applies a function to the chunk with this offset, and to another if that one is damaged. */
  public <T> T read(long offset, Function<StoredChunk, T> function) {
    while (true) {
      StoredChunk stored = at(offset);
      try {
        return function.apply(stored);
      } catch (BackupException e) {
        if (!e.isDamage() || e instanceof GapException) {
          throw e;
        }
        rejected.put(stored, e.text());
        chain.clear();
      }
    }
  }
}
