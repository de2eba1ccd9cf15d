package io.dure.runtime.storage;

import static io.dure.runtime.storage.FileErrors.ERRORS;
import static io.dure.runtime.storage.FileErrors.failed;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.FileSink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.IntSupplier;

/**
 * A file of a {@link FileDisk}. All reads and writes are positional, so that threads do not share a
 * file position.
 */
record OpenFile(String name, Path path, FileChannel channel, IntSupplier blockBytes)
    implements DiskFile {
  @Override
  public long size() {
    try {
      return channel.size();
    } catch (IOException rejected) {
      throw failed("get the size of", path, rejected);
    }
  }

  @Override
  public void write(long position, ByteBuffer source) {
    try {
      long at = position;
      while (source.hasRemaining()) {
        at += channel.write(source, at);
      }
    } catch (IOException rejected) {
      throw failed("write to", path, rejected);
    }
  }

  @Override
  public BlockWriter openBlockWriter() {
    try {
      return new DirectWriter(
          this, path, DirectFile.channel(path, StandardOpenOption.WRITE), blockBytes.getAsInt());
    } catch (NoSuchFileException deleted) {
      return this::write;
    }
  }

  @Override
  public int read(long position, ByteBuffer target) {
    try {
      int sum = 0;
      while (target.hasRemaining()) {
        int count = channel.read(target, position + sum);
        if (count < 0) {
          break;
        }
        sum += count;
      }
      return sum;
    } catch (IOException rejected) {
      DiskException failed = failed("read", path, rejected);
      throw ERRORS.isDeviceError(rejected)
          ? DiskException.unreadable(name, String.valueOf(failed.getMessage()), rejected)
          : failed;
    }
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) {
    try {
      return FileSink.transfer(channel, position, count, target);
    } catch (IOException rejected) {
      throw new UncheckedIOException(
          PinnedDirectory.withLocations("cannot send " + path + ": " + rejected.getMessage()),
          rejected);
    }
  }

  @Override
  public int readBlocks(long position, ByteBuffer target) {
    try {
      return target.isDirect() ? DirectFile.read(path, position, target) : -1;
    } catch (IOException _) {
      return -1;
    }
  }

  @Override
  public void resize(long size) {
    try {
      long now = channel.size();
      if (size < now) {
        channel.truncate(size);
      } else if (size > now) {
        channel.write(ByteBuffer.allocate(1), size - 1);
      }
    } catch (IOException rejected) {
      throw failed("resize", path, rejected);
    }
  }

  @Override
  public void flush() {
    try {
      channel.force(false);
    } catch (IOException rejected) {
      throw failed("flush", path, rejected);
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException rejected) {
      throw failed("close", path, rejected);
    }
  }
}
