package io.dure.runtime.storage;

import io.dure.base.DiskFile;
import io.dure.runtime.loop.SystemErrorNumbers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A file whose full blocks are written bypassing the page cache (O_DIRECT), which uses less CPU for
 * data that is never read back. All other I/O uses the page cache, as does everything if the file
 * system rejects the option.
 */
final class BlockFile implements DiskFile {
  private static final SystemErrorNumbers ERRORS = new SystemErrorNumbers();

  private final DiskFile file;
  private final Path path;
  private final int blockBytes;
  private Optional<FileChannel> direct;

  /**
   * Creates the file.
   *
   * @param file the file accessed through the page cache
   * @param direct the same file opened for direct I/O; empty if the file system does not support it
   * @param blockBytes the block size of the file system
   */
  BlockFile(DiskFile file, Path path, Optional<FileChannel> direct, int blockBytes) {
    this.file = file;
    this.path = path;
    this.direct = direct;
    this.blockBytes = blockBytes;
  }

  @Override
  public void write(long position, ByteBuffer source) {
    write(position, List.of(source));
  }

  @Override
  public void write(long position, List<ByteBuffer> sources) {
    boolean whole = position % blockBytes == 0 && sources.stream().allMatch(this::isWhole);
    long done = whole && direct.isPresent() ? writeDirect(direct.get(), position, sources) : 0;
    file.write(position + done, sources);
  }

  private boolean isWhole(ByteBuffer source) {
    return source.isDirect()
        && source.remaining() % blockBytes == 0
        && source.alignmentOffset(source.position(), blockBytes) == 0;
  }

  /**
   * Writes with direct I/O, and disables it if the system declines: some file systems accept the
   * option but reject writes later. Any other error fails the write. Returns the number of bytes
   * written.
   */
  private long writeDirect(FileChannel channel, long position, List<ByteBuffer> sources) {
    long done = 0;
    try {
      while (sources.getLast().hasRemaining() && done % blockBytes == 0) {
        done +=
            sources.size() == 1
                ? channel.write(sources.getFirst(), position + done)
                : channel.position(position + done).write(sources.toArray(ByteBuffer[]::new));
      }
    } catch (IOException rejected) {
      if (!ERRORS.isDeclined(rejected)) {
        throw FileErrors.failed("write to", path, rejected);
      }
      closeDirect();
    }
    return done;
  }

  @Override
  public void preallocate(long size) {
    LinuxCalls.IF_SUPPORTED.ifPresent(linux -> linux.preallocate(path, file.size(), size));
  }

  private void closeDirect() {
    try {
      if (direct.isPresent()) {
        direct.get().close();
      }
    } catch (IOException alreadyUseless) {
      // It buffers nothing, so no write depends on closing it.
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
