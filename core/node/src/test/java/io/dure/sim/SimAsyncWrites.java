package io.dure.sim;

import io.dure.base.Check;
import io.dure.base.DiskException;
import io.dure.base.Rng;
import io.dure.runtime.loop.AsyncWrites;
import io.dure.runtime.loop.FlushQueue;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Asynchronous writes to a {@link SimDisk}. A write reads its buffers only when it reaches the
 * disk, and makes no other bytes of the file durable. Some files cannot be opened, and some writes
 * are declined after a part of them.
 */
public final class SimAsyncWrites implements AsyncWrites {
  private final SimDisk disk;
  private final FlushQueue device;
  private final Executor loop;
  private final Rng rng;

  /**
   * Creates the writes of one event loop.
   *
   * @param device decides when a write reaches the disk
   * @param rng declines a file or a write by returning 0
   */
  public SimAsyncWrites(SimDisk disk, FlushQueue device, Executor loop, Rng rng) {
    this.disk = disk;
    this.device = device;
    this.loop = loop;
    this.rng = rng;
  }

  @Override
  public Optional<File> open(String name) {
    return rng.below(4) == 0
        ? Optional.empty()
        : Optional.of(new AsyncFile(disk.openDurable(name)));
  }

  private final class AsyncFile implements File {
    private final SimFile file;
    private boolean busy;
    private boolean closed;

    AsyncFile(SimFile file) {
      this.file = file;
    }

    @Override
    public Write write(long position, List<ByteBuffer> blocks, Runnable ended) {
      Check.that(!busy && !closed, "the file is closed, or another write is in progress");
      busy = true;
      var write = new SimWrite(this, position, blocks, rng.below(30) > 0);
      device.submit(write::perform, loop, ended);
      return write;
    }

    @Override
    public void close() {
      Check.that(!busy, "a file was closed during a write");
      closed = true;
      file.close();
    }
  }

  private static final class SimWrite implements Write {
    private final AsyncFile target;
    private final long position;
    private final List<ByteBuffer> blocks;
    private final boolean whole;
    private boolean performed;
    private Optional<DiskException> failure = Optional.empty();

    SimWrite(AsyncFile target, long position, List<ByteBuffer> blocks, boolean whole) {
      this.target = target;
      this.position = position;
      this.blocks = blocks;
      this.whole = whole;
    }

    void perform() {
      if (performed) {
        return;
      }
      performed = true;
      target.busy = false;
      try {
        target.file.writeDurably(position, whole ? blocks : blocks.subList(0, blocks.size() - 1));
      } catch (DiskException e) {
        failure = Optional.of(e);
      }
    }

    @Override
    public boolean await() {
      perform();
      if (failure.isPresent()) {
        throw failure.get();
      }
      return whole;
    }
  }
}
