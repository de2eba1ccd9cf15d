package io.dure.backup.cache;

import io.dure.backup.read.Piece;
import io.dure.base.DiskFile;
import io.dure.log.segment.LogSlice;
import io.dure.model.ChunkSeries;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * A piece that consumers are reading. It is also the file of their slices, and thereby knows
 * whether a response is still being sent from it. Thread-safe.
 */
final class CachedPiece implements DiskFile {
  /** Slices that are never sent must not fill the heap. */
  private static final int MAX_UNSENT = 64;

  private final Piece piece;
  private final ChunkSeries series;
  private final LongSupplier nowMs;

  /** The end positions of the slices that have been handed out, but not read to their ends. */
  private final NavigableSet<Long> unsent = new TreeSet<>();

  private boolean isConsumed;
  private long usedMs;

  CachedPiece(Piece piece, ChunkSeries series, LongSupplier nowMs) {
    this.piece = piece;
    this.series = series;
    this.nowMs = nowMs;
    this.usedMs = nowMs.getAsLong();
  }

  Piece piece() {
    return piece;
  }

  boolean has(ChunkSeries wanted, long offset) {
    return series.equals(wanted) && piece.from() <= offset && offset < piece.end();
  }

  /** Returns the batch that contains this offset, and as many more as fit. */
  LogSlice slice(long offset, int maxBytes) {
    LogSlice it = piece.slice(offset, maxBytes);
    synchronized (this) {
      isConsumed = it.end() == piece.end();
      unsent.add(it.position() + it.sizeBytes());
      if (unsent.size() > MAX_UNSENT) {
        unsent.removeFirst();
      }
    }
    return new LogSlice(
        this, it.position(), it.sizeBytes(), it.from(), it.end(), it.mayHaveEmptyBatches());
  }

  synchronized void touch() {
    usedMs = nowMs.getAsLong();
  }

  synchronized long idleMs() {
    return nowMs.getAsLong() - usedMs;
  }

  /** Returns whether closing the piece may break the connection of a consumer. */
  synchronized boolean isBeingSent() {
    return !unsent.isEmpty();
  }

  /** Returns whether the last read has reached the end. */
  synchronized boolean isConsumed() {
    return isConsumed;
  }

  private synchronized void onRead(long position, long count) {
    touch();
    unsent.subSet(position, false, position + count, true).clear();
  }

  @Override
  public String name() {
    return piece.file().name();
  }

  @Override
  public long size() {
    return piece.file().size();
  }

  @Override
  public int read(long position, ByteBuffer target) {
    int count = piece.file().read(position, target);
    onRead(position, count);
    return count;
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) {
    long sent = piece.file().transferTo(position, count, target);
    onRead(position, sent);
    return sent;
  }

  @Override
  public void write(long position, ByteBuffer source) {
    throw new UnsupportedOperationException("remote records are read-only");
  }

  @Override
  public void resize(long size) {
    throw new UnsupportedOperationException("remote records are read-only");
  }

  @Override
  public void flush() {}

  /** Must be called on the home event loop. */
  @Override
  public void close() {
    piece.close();
  }
}
