package io.dure.runtime.tail;

import static io.dure.base.DiskFile.SECTOR_BYTES;

import io.dure.base.DiskFile;
import io.dure.log.segment.BufferedTail;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.LongConsumer;

/** The buffers of one event loop's {@link GatheredTail}s, allocated on demand. Thread-safe. */
final class GatherBuffers implements BufferedTail.Source {
  /**
   * The second half of the memory is divided this much finer, so that it serves thousands of logs.
   */
  private static final int SMALL_DIVISOR = 8;

  private final long limitBytes;
  private final int bufferBytes;
  private final LongConsumer addUnwritten;
  private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>(0);
  private long allocatedBytes;

  GatherBuffers(long limitBytes, int bufferBytes, LongConsumer addUnwritten) {
    this.bufferBytes = bufferBytes;
    this.addUnwritten = addUnwritten;
    this.limitBytes = limitBytes;
  }

  @Override
  public synchronized Optional<BufferedTail> begin(DiskFile file, long end) {
    // A kill can cut a batch where a buffer ends. Recovery accepts that only between sectors.
    int smallBytes = Math.ceilDiv(bufferBytes / SMALL_DIVISOR, SECTOR_BYTES) * SECTOR_BYTES;
    int nextBytes = allocatedBytes < limitBytes / 2 ? bufferBytes : smallBytes;
    if (free.isEmpty() && allocatedBytes + nextBytes <= limitBytes) {
      allocatedBytes += nextBytes;
      free.push(ByteBuffer.allocateDirect(nextBytes));
    }
    return Optional.ofNullable(free.poll())
        .map(buffer -> new GatheredTail(this, CachedFile.of(file), end, buffer));
  }

  synchronized void release(ByteBuffer buffer) {
    if (buffer.capacity() == bufferBytes) {
      free.addFirst(buffer);
    } else {
      free.addLast(buffer);
    }
  }

  void addUnwritten(long bytes) {
    addUnwritten.accept(bytes);
  }
}
