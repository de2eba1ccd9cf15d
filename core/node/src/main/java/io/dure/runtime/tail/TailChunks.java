package io.dure.runtime.tail;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A contiguous range of a file, held in equally sized chunks of memory. Not thread-safe. */
final class TailChunks {
  private final int chunkBytes;
  private final List<ByteBuffer> chunks = new ArrayList<>();
  private long start;
  private long end;

  /** Creates an empty range at {@code start}, with room for one chunk. */
  TailChunks(long start, ByteBuffer first) {
    this.chunkBytes = first.capacity();
    this.start = start;
    this.end = start;
    chunks.add(first);
  }

  long start() {
    return start;
  }

  long end() {
    return end;
  }

  /** Returns the number of additional chunks that an append of this size needs. */
  int chunksNeeded(int bytes) {
    return (int) Math.max(0, Math.ceilDiv(end + bytes - start, chunkBytes) - chunks.size());
  }

  /** Appends a copy of {@code bytes}, using the chunks that {@link #chunksNeeded} asked for. */
  void append(ByteBuffer bytes, List<ByteBuffer> more) {
    chunks.addAll(more);
    for (int from = bytes.position(); from < bytes.limit(); ) {
      int at = (int) ((end - start) % chunkBytes);
      int count = Math.min(chunkBytes - at, bytes.limit() - from);
      chunks.get((int) ((end - start) / chunkBytes)).put(at, bytes, from, count);
      from += count;
      end += count;
    }
  }

  /** Returns views of a part of the range. They are valid until their chunks are removed. */
  List<ByteBuffer> slices(long from, long to) {
    List<ByteBuffer> slices = new ArrayList<>(3);
    for (long position = from; position < to; ) {
      int at = (int) ((position - start) % chunkBytes);
      int count = (int) Math.min(chunkBytes - at, to - position);
      slices.add(chunks.get((int) ((position - start) / chunkBytes)).slice(at, count));
      position += count;
    }
    return slices;
  }

  /** Returns the number of chunks that lie entirely below {@code position}. */
  int chunksBelow(long position) {
    return (int) (Math.max(0, position - start) / chunkBytes);
  }

  ByteBuffer removeFirst() {
    start += chunkBytes;
    return chunks.removeFirst();
  }

  /** Empties the range and returns its chunks. */
  List<ByteBuffer> removeAll() {
    List<ByteBuffer> all = List.copyOf(chunks);
    chunks.clear();
    start = end;
    return all;
  }
}
