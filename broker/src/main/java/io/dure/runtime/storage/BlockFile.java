package io.dure.runtime.storage;

import io.dure.base.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Optional;

/**
 * A file whose whole blocks are written past the page cache (O_DIRECT), which takes less processor
 * time for bytes that nobody reads. Everything else goes through the page cache, as does all if the
 * file system refuses the option.
 */
final class BlockFile implements DiskFile {
  private final DiskFile file;
  private final int blockBytes;
  private Optional<FileChannel> direct;

  /**
   * @param file the file through the page cache
   * @param direct the same file past it; empty if the file system does not support that
   * @param blockBytes block size of the file system
   */
  BlockFile(DiskFile file, Optional<FileChannel> direct, int blockBytes) {
    this.file = file;
    this.direct = direct;
    this.blockBytes = blockBytes;
  }

  @Override
  public void write(long position, ByteBuffer source) {
    boolean whole =
        source.isDirect()
            && position % blockBytes == 0
            && source.remaining() % blockBytes == 0
            && source.alignmentOffset(source.position(), blockBytes) == 0;
    long at = position;
    if (whole && direct.isPresent()) {
      at += writeDirect(direct.get(), position, source);
    }
    if (source.hasRemaining()) {
      file.write(at, source);
    }
  }

  /** Some file systems accept the option and refuse to write later. */
  private int writeDirect(FileChannel channel, long position, ByteBuffer source) {
    int before = source.remaining();
    try {
      while (source.hasRemaining() && (before - source.remaining()) % blockBytes == 0) {
        channel.write(source, position + before - source.remaining());
      }
    } catch (IOException refused) {
      closeDirect();
    }
    return before - source.remaining();
  }

  private void closeDirect() {
    try {
      if (direct.isPresent()) {
        direct.get().close();
      }
    } catch (IOException alreadyUseless) {
      // Its writes were refused, so nothing depends on it.
    }
    direct = Optional.empty();
  }

  @Override
  public String name() {
    return file.name();
  }

  @Override
  public long size() {
    return file.size();
  }

  @Override
  public int read(long position, ByteBuffer target) {
    return file.read(position, target);
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) {
    return file.transferTo(position, count, target);
  }

  @Override
  public void resize(long size) {
    file.resize(size);
  }

  @Override
  public void flush() {
    file.flush();
  }

  @Override
  public void close() {
    closeDirect();
    file.close();
  }
}
