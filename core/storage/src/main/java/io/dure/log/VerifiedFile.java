package io.dure.log;

import io.dure.base.DiskFile;
import io.dure.base.FileSink;
import io.dure.log.segment.BatchReader;
import io.dure.log.segment.BatchStart;
import io.dure.log.segment.LogSlice;
import io.dure.log.segment.TailCachedFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The file of a slice that a reader may use much later than the log has returned it. It yields only
 * bytes that are verified or trusted at that time. Used by one thread at a time.
 *
 * <p>A slice holds no memory, so a consumer that reads its socket slowly takes nothing from other
 * readers. If its bytes have left the memory, the connection is suspended while they are loaded
 * again. Other readers then verify a copy on their own thread.
 */
final class VerifiedFile implements DiskFile {
  private final LogSlice slice;
  private final BatchLoad.Source source;

  /** Whether the bytes from a position may be taken from the page cache now. */
  private final LongPredicate isTrusted;

  private @Nullable BatchLoad load;
  private @Nullable ByteBuffer copy;

  private VerifiedFile(LogSlice slice, BatchLoad.Source source, LongPredicate isTrusted) {
    this.slice = slice;
    this.source = source;
    this.isTrusted = isTrusted;
  }

  /** Guards a slice that is in the tail cache, or has just been appended through the page cache. */
  static LogSlice recent(LogSlice slice, BatchLoad.Source source, LongPredicate isTrusted) {
    return slice.in(new VerifiedFile(slice, source, isTrusted));
  }

  static LogSlice loaded(LogSlice slice, BatchLoad.Source source, BatchLoad load) {
    var file = new VerifiedFile(slice, source, _ -> false);
    file.load = load;
    return slice.in(file);
  }

  @Override
  public int read(long position, ByteBuffer target) {
    int first = target.position();
    long limit = Math.min(source.limit(), position + target.remaining());
    for (long at = position; at < limit; at = position + target.position() - first) {
      if (lend(at, limit, target::put)) {
        continue;
      }
      if (isTrusted.test(at)) {
        return (int) (at - position) + source.file().read(at, target);
      }
      copyAndVerify();
    }
    return target.position() - first;
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) {
    var sender = new Sender(target);
    long limit = Math.min(source.limit(), position + count);
    for (long at = position; at < limit && sender.hasRoom; at = position + sender.sentBytes) {
      if (lend(at, Math.min(limit, at + BatchLoad.MAX_TRANSFER_BYTES), sender)) {
        continue;
      }
      if (isTrusted.test(at)) {
        return sender.sentBytes + source.file().transferTo(at, limit - at, target);
      }
      if (load != null && load.failure().isPresent()) {
        // The consumer's next fetch reports the failure, and starts the repair.
        throw cannotSend(new IOException(load.failure().get().getMessage(), load.failure().get()));
      }
      Optional<Executor> resumed = target instanceof FileSink it ? it.suspend() : Optional.empty();
      if (resumed.isPresent()) {
        BatchLoad next = loadToward(at);
        load = next;
        source.memory().submit(next::step, resumed.get(), next::release);
        break;
      }
      copyAndVerify();
    }
    return sender.sentBytes;
  }

  private boolean lend(long position, long limit, Consumer<ByteBuffer> reader) {
    if (copy != null) {
      reader.accept(copy.slice((int) (position - slice.position()), (int) (limit - position)));
      return true;
    }
    return (load != null && load.lend(position, limit, reader))
        || (source.file() instanceof TailCachedFile tail && tail.lend(position, limit, reader));
  }

  /** Returns a load that begins at the last known batch before {@code position}. */
  private BatchLoad loadToward(long position) {
    if (load != null && !load.isFinished()) {
      return load;
    }
    BatchStart start = BatchStart.of(slice.position(), slice.from());
    if (load != null && load.start().position() >= slice.position()) {
      start = load.start().position() <= position ? load.start() : start;
      start = load.end().position() <= position ? load.end() : start;
    }
    return new BatchLoad(source, start, start.offset(), source.memory().maxLoadBytes() / 4, 0);
  }

  private void copyAndVerify() {
    var bytes = ByteBuffer.allocate(slice.sizeBytes());
    BatchReader.verify(slice, source.history(), bytes::put);
    copy = bytes;
  }

  private UncheckedIOException cannotSend(IOException cause) {
    return new UncheckedIOException("cannot send " + name() + ": " + cause.getMessage(), cause);
  }

  private final class Sender implements Consumer<ByteBuffer> {
    private final WritableByteChannel target;
    private long sentBytes;
    private boolean hasRoom = true;

    Sender(WritableByteChannel target) {
      this.target = target;
    }

    @Override
    public void accept(ByteBuffer bytes) {
      try {
        sentBytes += target.write(bytes);
        hasRoom = !bytes.hasRemaining();
      } catch (IOException e) {
        throw cannotSend(e);
      }
    }
  }

  @Override
  public String name() {
    return source.file().name();
  }

  @Override
  public long size() {
    return source.file().size();
  }

  @Override
  public void write(long position, ByteBuffer bytes) {
    throw new UnsupportedOperationException("a slice is read-only");
  }

  @Override
  public void resize(long size) {
    throw new UnsupportedOperationException("a slice is read-only");
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
