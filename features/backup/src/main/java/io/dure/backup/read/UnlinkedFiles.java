package io.dure.backup.read;

import io.dure.base.DiskException;
import io.dure.base.FileSink;
import io.dure.runtime.storage.PinnedDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Scratch files in the data directory. Each is unlinked when it is opened, so a crash leaves none
 * behind, and its short life usually ends before the kernel writes it to the device.
 *
 * @param usableBytes the free space of the directory's file system
 */
public record UnlinkedFiles(PinnedDirectory directory, LongSupplier usableBytes)
    implements ScratchFiles {
  private static final long MIN_BYTES = 1 << 20;
  private static final long MAX_BYTES = 256 << 20;
  private static final String NAME = "a temporary file for records from the backup";

  /** Leaves most of a nearly full disk to the logs. */
  @Override
  public long limitBytes() {
    return Math.clamp(usableBytes.getAsLong() / 8, MIN_BYTES, MAX_BYTES);
  }

  @Override
  public File create() {
    try {
      return new Unlinked(
          FileChannel.open(
              directory.access().resolve(".download-" + UUID.randomUUID()),
              StandardOpenOption.CREATE_NEW,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE));
    } catch (IOException e) {
      throw failed("create", e);
    }
  }

  private static DiskException failed(String verb, IOException e) {
    return new DiskException(
        "cannot " + verb + " " + NAME + ": " + PinnedDirectory.withLocations(e.toString()), e);
  }

  private record Unlinked(FileChannel channel) implements File {
    @Override
    public String name() {
      return NAME;
    }

    @Override
    public long size() {
      try {
        return channel.size();
      } catch (IOException e) {
        throw failed("read", e);
      }
    }

    @Override
    public void write(long position, ByteBuffer source) {
      try {
        for (long at = position; source.hasRemaining(); ) {
          at += channel.write(source, at);
        }
      } catch (IOException e) {
        throw failed("write", e);
      }
    }

    @Override
    public int read(long position, ByteBuffer target) {
      try {
        int total = 0;
        for (int count = 0; count >= 0 && target.hasRemaining(); total += Math.max(0, count)) {
          count = channel.read(target, position + total);
        }
        return total;
      } catch (IOException e) {
        throw failed("read", e);
      }
    }

    @Override
    public <T> T view(Function<ByteBuffer, T> function) {
      try (Arena arena = Arena.ofConfined()) {
        return function.apply(
            channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size(), arena).asByteBuffer());
      } catch (IOException e) {
        throw failed("read", e);
      }
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
      try {
        return FileSink.transfer(channel, position, count, target);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void resize(long size) {
      throw new UnsupportedOperationException("a scratch file is written once");
    }

    /** The contents need not survive the process. */
    @Override
    public void flush() {}

    @Override
    public void close() {
      try {
        channel.close();
      } catch (IOException e) {
        throw failed("close", e);
      }
    }
  }
}
