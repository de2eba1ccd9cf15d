package io.dure.runtime.storage;

import io.dure.base.DiskFile;
import io.dure.runtime.loop.SystemErrorNumbers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Writes full blocks of a file bypassing the page cache (O_DIRECT), which uses less CPU time. Other
 * writes use the page cache, as do all if the file system rejects the option.
 */
final class DirectWriter implements DiskFile.BlockWriter {
  private static final SystemErrorNumbers ERRORS = new SystemErrorNumbers();

  private final DiskFile file;
  private final Path path;
  private final int blockBytes;
  private Optional<FileChannel> direct;

  /**
   * @param file the file accessed through the page cache
   * @param direct the same file opened for direct I/O; empty if the file system does not support it
   * @param blockBytes the block size of the file system
   */
  DirectWriter(DiskFile file, Path path, Optional<FileChannel> direct, int blockBytes) {
    this.file = file;
    this.path = path;
    this.direct = direct;
    this.blockBytes = blockBytes;
  }

  @Override
  public void write(long position, List<ByteBuffer> sources) {
    boolean whole = position % blockBytes == 0 && sources.stream().allMatch(this::isWhole);
    long done = whole && direct.isPresent() ? writeDirect(direct.get(), position, sources) : 0;
    file.write(position + done, sources);
  }

  @Override
  public void allocate(long position, long count) {
    LinuxCalls.IF_SUPPORTED.ifPresent(calls -> calls.allocate(path, position, count));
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
      close();
    }
    return done;
  }

  @Override
  public void close() {
    try {
      if (direct.isPresent()) {
        direct.get().close();
      }
    } catch (IOException alreadyUseless) {
      // It buffers nothing, so no write depends on closing it.
    }
    direct = Optional.empty();
  }
}
