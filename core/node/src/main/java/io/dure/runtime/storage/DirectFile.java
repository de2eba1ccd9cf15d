package io.dure.runtime.storage;

import io.dure.base.DiskException;
import io.dure.base.StoredFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * A file that is read from the device in full blocks (O_DIRECT), or through the page cache if the
 * file system does not support that. Some file systems accept the option but reject reads later, so
 * a failed read is retried through the page cache before the file is considered unreadable.
 */
final class DirectFile implements StoredFile {
  private static final int MAX_BYTES = 1 << 20;

  private final Path path;
  private final int blockBytes;

  /**
   * The memory for reads. If the JDK has to allocate aligned memory for O_DIRECT itself, it may
   * never free its previous buffer.
   */
  private final Arena memory = Arena.ofShared();

  private ByteBuffer blocks = ByteBuffer.allocate(0);
  private FileChannel channel;
  private boolean direct;

  private DirectFile(Path path, int blockBytes, FileChannel channel, boolean direct) {
    this.path = path;
    this.blockBytes = blockBytes;
    this.channel = channel;
    this.direct = direct;
  }

  /**
   * Opens a file.
   *
   * @param blockBytes the block size of the file system
   */
  static DirectFile open(Path path, int blockBytes) throws IOException {
    Optional<FileChannel> direct = channel(path, StandardOpenOption.READ);
    return new DirectFile(
        path,
        blockBytes,
        direct.isPresent() ? direct.get() : throughCache(path),
        direct.isPresent());
  }

  /** Opens a file for direct I/O. Returns empty if the file system does not support it. */
  static Optional<FileChannel> channel(Path path, OpenOption access) throws NoSuchFileException {
    try {
      return Optional.of(FileChannel.open(path, access, direct()));
    } catch (NoSuchFileException none) {
      throw none;
    } catch (IOException | UnsupportedOperationException notHere) {
      return Optional.empty();
    }
  }

  /** Reads blocks with one direct read. Returns -1 if the file system does not support it. */
  static int read(Path path, long position, ByteBuffer blocks) throws IOException {
    Optional<FileChannel> direct = channel(path, StandardOpenOption.READ);
    if (direct.isEmpty()) {
      return -1;
    }
    try (FileChannel channel = direct.get()) {
      return channel.read(blocks, position);
    }
  }

  /**
   * Returns the direct I/O option. It is looked up by name, because the compiler warns about any
   * other use of this JDK class, and warnings fail the build.
   */
  private static OpenOption direct() {
    try {
      Class<?> options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
      return (OpenOption) options.getField("DIRECT").get(null);
    } catch (ReflectiveOperationException e) {
      throw new UnsupportedOperationException(e);
    }
  }

  /**
   * Returns whether the file system accepts a direct write to a temporary file with this name.
   *
   * @throws DiskException if a lack of space or descriptors prevents the test
   */
  static boolean isWritable(Path probe, int blockBytes) {
    try (Arena memory = Arena.ofConfined();
        FileChannel channel =
            FileChannel.open(
                probe,
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE,
                direct())) {
      return channel.write(memory.allocate(blockBytes, blockBytes).asByteBuffer()) == blockBytes;
    } catch (IOException rejected) {
      DiskException failure = FileErrors.failed("write to", probe, rejected);
      if (failure.isTransient()) {
        throw failure;
      }
      return false;
    } catch (UnsupportedOperationException notHere) {
      return false;
    }
  }

  private static FileChannel throughCache(Path path) throws IOException {
    return FileChannel.open(path, StandardOpenOption.READ);
  }

  @Override
  public int read(long position, ByteBuffer target) {
    try {
      int sum = 0;
      while (target.hasRemaining()) {
        int count = readSome(position + sum, target);
        if (count <= 0) {
          break;
        }
        sum += count;
      }
      return sum;
    } catch (IOException rejected) {
      throw FileErrors.failed("read", path, rejected);
    }
  }

  private int readSome(long position, ByteBuffer target) throws IOException {
    int before = (int) (position % blockBytes);
    int wanted = Math.min(target.remaining(), MAX_BYTES);
    int upTo = (before + wanted + blockBytes - 1) / blockBytes * blockBytes;
    if (blocks.capacity() < upTo) {
      blocks = memory.allocate(upTo, blockBytes).asByteBuffer();
    }
    int count = readBlocks(position - before, blocks.clear().limit(upTo)) - before;
    if (count > 0) {
      int taken = Math.min(count, wanted);
      target.put(blocks.slice(before, taken));
      return taken;
    }
    return 0;
  }

  private int readBlocks(long position, ByteBuffer target) throws IOException {
    try {
      return channel.read(target, position);
    } catch (IOException rejected) {
      if (!direct) {
        throw rejected;
      }
      FileChannel cached = throughCache(path);
      channel.close();
      channel = cached;
      direct = false;
      return channel.read(target.position(0), position);
    }
  }

  @Override
  public void close() {
    memory.close();
    try {
      channel.close();
    } catch (IOException rejected) {
      throw FileErrors.failed("close", path, rejected);
    }
  }
}
