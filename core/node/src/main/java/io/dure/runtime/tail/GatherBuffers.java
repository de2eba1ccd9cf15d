package io.dure.runtime.tail;

import io.dure.base.DiskFile;
import io.dure.log.segment.DirectTail;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.LongConsumer;

/** The buffers of one event loop's {@link GatheredTail}s, allocated on demand. Thread-safe. */
final class GatherBuffers implements DirectTail.Source {
  private final int bufferBytes;
  private final LongConsumer addUnwritten;
  private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>(0);
  private long unallocated;

  GatherBuffers(long limitBytes, int bufferBytes, LongConsumer addUnwritten) {
    this.bufferBytes = bufferBytes;
    this.addUnwritten = addUnwritten;
    this.unallocated = limitBytes / bufferBytes;
  }

  @Override
  public synchronized Optional<DirectTail> begin(DiskFile file, long end) {
    if (free.isEmpty() && unallocated > 0) {
      unallocated--;
      free.push(ByteBuffer.allocateDirect(bufferBytes));
    }
    return Optional.ofNullable(free.poll())
        .map(buffer -> new GatheredTail(this, CachedFile.of(file), end, buffer));
  }

  synchronized void release(ByteBuffer buffer) {
    free.push(buffer);
  }

  void addUnwritten(long bytes) {
    addUnwritten.accept(bytes);
  }
}
