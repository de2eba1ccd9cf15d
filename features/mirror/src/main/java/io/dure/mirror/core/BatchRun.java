package io.dure.mirror.core;

import io.dure.base.Check;
import io.dure.base.Identity;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the contiguous batches of one append. They are copied only if they are not adjacent. */
final class BatchRun {
  private static final int TARGET_BYTES = 1 << 20;

  /** The offsets of one append must fit into one segment. */
  private static final long MAX_OFFSETS = Integer.MAX_VALUE;

  private record Piece(ByteBuffer buffer, int from, int to) {}

  private final long from;
  private final List<Piece> pieces = new ArrayList<>();
  private long end;
  private int sizeBytes;
  private int lastAt;

  BatchRun(long from) {
    this.from = from;
    this.end = from;
  }

  long end() {
    return end;
  }

  boolean isEmpty() {
    return pieces.isEmpty();
  }

  /** Returns whether the batch at {@code at} and any gap before it may be added. */
  boolean hasRoomFor(ByteBuffer batches, int at) {
    return BatchFormat.endOffset(batches, at) - from <= MAX_OFFSETS
        && (isEmpty() || sizeBytes + BatchFormat.sizeBytes(batches, at) <= TARGET_BYTES);
  }

  /** Adds empty batches up to {@code offset} (exclusive), or as far as one append reaches. */
  void fillTo(long offset) {
    long target = Math.min(offset, from + MAX_OFFSETS);
    while (end < target) {
      add(EmptyBatch.of(end, Math.min(target, end + EmptyBatch.MAX_OFFSETS), -1), 0);
    }
  }

  void add(ByteBuffer batches, int at) {
    Check.that(BatchFormat.baseOffset(batches, at) == end, "a batch must start at offset %d", end);
    int size = (int) BatchFormat.sizeBytes(batches, at);
    boolean adjacent =
        !isEmpty()
            && Identity.same(pieces.getLast().buffer(), batches)
            && pieces.getLast().to() == at;
    pieces.add(new Piece(batches, adjacent ? pieces.removeLast().from() : at, at + size));
    end = BatchFormat.endOffset(batches, at);
    sizeBytes += size;
    lastAt = at;
  }

  Optional<LastBatch> last() {
    return LastBatch.of(pieces.getLast().buffer(), lastAt);
  }

  ByteBuffer toBuffer() {
    if (pieces.size() == 1) {
      return pieces.getFirst().buffer().slice(pieces.getFirst().from(), sizeBytes);
    }
    ByteBuffer joined = ByteBuffer.allocate(sizeBytes);
    pieces.forEach(it -> joined.put(it.buffer().slice(it.from(), it.to() - it.from())));
    return joined.flip();
  }
}
