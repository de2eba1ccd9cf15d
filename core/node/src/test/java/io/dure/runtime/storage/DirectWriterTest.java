package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.runtime.loop.SystemErrorNumbers;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which errors of a direct write are hidden by a write through the page cache. */
class DirectWriterTest {
  private static final int BLOCK = 512;
  private static final int EIO = 5;
  private static final int EINVAL = 22;
  private static final int ENOSPC = 28;

  private final SimDisk disk = new SimDisk(new SimRng(1));

  private void writeFailingWith(int errorNumber) {
    var channel = new FailingChannel(new SystemErrorNumbers().exception(errorNumber));
    try (var file = new DirectWriter(disk.open("a"), Path.of("a"), Optional.of(channel), BLOCK)) {
      file.write(0, List.of(ByteBuffer.allocateDirect(2 * BLOCK).alignedSlice(BLOCK).limit(BLOCK)));
    }
  }

  @Test
  void writeThatTheFileSystemDoesNotSupportUsesThePageCache() {
    writeFailingWith(EINVAL);
    assertThat(disk.contents("a")).hasSize(BLOCK);
  }

  @Test
  void deviceErrorFailsTheWrite() {
    assertThatThrownBy(() -> writeFailingWith(EIO))
        .isInstanceOfSatisfying(DiskException.class, e -> assertThat(e.isTransient()).isFalse())
        .hasMessageStartingWith("cannot write to a: ");
    assertThat(disk.contents("a")).isEmpty();
  }

  @Test
  void fullDiskIsReportedAsSuch() {
    assertThatThrownBy(() -> writeFailingWith(ENOSPC))
        .isInstanceOfSatisfying(DiskException.class, e -> assertThat(e.isFull()).isTrue());
  }

  /** A channel whose operations all fail with the same error. */
  private static final class FailingChannel extends FileChannel {
    private final IOException error;

    FailingChannel(IOException error) {
      this.error = error;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      throw error;
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
      throw error;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      throw error;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
      throw error;
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
      throw error;
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
      throw error;
    }

    @Override
    public long position() throws IOException {
      throw error;
    }

    @Override
    public FileChannel position(long position) throws IOException {
      throw error;
    }

    @Override
    public long size() throws IOException {
      throw error;
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
      throw error;
    }

    @Override
    public void force(boolean metadata) throws IOException {
      throw error;
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target)
        throws IOException {
      throw error;
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count)
        throws IOException {
      throw error;
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) throws IOException {
      throw error;
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) throws IOException {
      throw error;
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) throws IOException {
      throw error;
    }

    @Override
    protected void implCloseChannel() {}
  }
}
