package io.dure.backup.store;

import io.dure.base.DiskException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Streams {@link Content} to a thread that may be interrupted. Other threads read the segment
 * files, because an interrupt during a read would close the file for the whole broker.
 */
final class ContentStream extends InputStream {
  private static final int WINDOW_BYTES = 256 << 10;
  private static final Executor READERS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("backup-file-", 0).factory());

  private final Content content;
  private ByteBuffer window;
  private int part;
  private int done;

  ContentStream(Content content) {
    this.content = content;
    this.window = ByteBuffer.allocate((int) Math.min(WINDOW_BYTES, content.sizeBytes())).limit(0);
  }

  @Override
  public int read() {
    return fill() ? window.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] target, int offset, int length) {
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, window.remaining());
    window.get(target, offset, count);
    return count;
  }

  private boolean fill() {
    while (!window.hasRemaining() && part <= content.parts().size()) {
      if (part == content.parts().size()) {
        window = content.tail().duplicate();
        part++;
      } else {
        try {
          CompletableFuture.runAsync(() -> load(content.parts().get(part)), READERS).join();
        } catch (CompletionException e) {
          throw e.getCause() instanceof DiskException failure ? failure : e;
        }
      }
    }
    return window.hasRemaining();
  }

  private void load(Content.Part from) {
    int count = Math.min(window.capacity(), from.sizeBytes() - done);
    if (from.file().read(from.position() + done, window.clear().limit(count)) < count) {
      throw new DiskException(from.file().name() + " has been truncated");
    }
    window.flip();
    done += count;
    if (done == from.sizeBytes()) {
      part++;
      done = 0;
    }
  }
}
