package io.dure.backup.store;

import io.dure.base.DiskException;
import java.io.BufferedInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Streams {@link Content} to a thread that may be interrupted. Other threads read the segment
 * files, because an interrupt during a read would close the file for the whole broker.
 */
final class ContentStream extends InputStream {
  private static final int BUFFER_BYTES = 256 << 10;
  private static final Executor READERS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("backup-file-", 0).factory());

  private final Content content;
  private long position;

  private ContentStream(Content content) {
    this.content = content;
  }

  static InputStream of(Content content) {
    var stream = new ContentStream(content);
    return content.parts().isEmpty()
        ? stream
        : new BufferedInputStream(stream, Math.clamp(content.sizeBytes(), 1, BUFFER_BYTES));
  }

  @Override
  public int read() {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] target, int offset, int length) {
    var window = ByteBuffer.wrap(target, offset, length).slice();
    boolean isInFiles = position < content.sizeBytes() - content.tail().remaining();
    int count =
        isInFiles
            ? CompletableFuture.supplyAsync(() -> read(position, window), READERS).join()
            : read(position, window);
    position += count;
    return count > 0 || length == 0 ? count : -1;
  }

  private int read(long at, ByteBuffer window) {
    for (Content.Part part : content.parts()) {
      if (at < part.sizeBytes()) {
        window.limit((int) Math.min(window.limit(), part.sizeBytes() - at));
        if (part.file().read(part.position() + at, window) < window.limit()) {
          throw new DiskException(part.file().name() + " has been truncated");
        }
        return window.limit();
      }
      at -= part.sizeBytes();
    }
    int count = (int) Math.min(window.limit(), content.tail().remaining() - at);
    window.put(0, content.tail().slice(), (int) at, count);
    return count;
  }
}
