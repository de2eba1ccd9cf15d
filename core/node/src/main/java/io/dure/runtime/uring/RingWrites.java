package io.dure.runtime.uring;

import io.dure.runtime.loop.AsyncWrites;
import io.dure.runtime.loop.IoSource;
import io.dure.runtime.storage.FileDisk;
import io.dure.runtime.storage.FileErrors;
import io.dure.runtime.storage.LinuxCalls;
import io.dure.runtime.storage.WritesLock;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link AsyncWrites} of one event loop, on top of its sockets. All writes of a turn are
 * submitted together before the loop polls, and their completion ends the poll.
 *
 * <p>The event loop normally has the monitor to itself. Other threads need it only to prepare the
 * ring and to wait for a write.
 */
public final class RingWrites implements AsyncWrites, IoSource {
  private static final Logger LOG = LoggerFactory.getLogger(RingWrites.class);

  /** EINTR, EAGAIN, ENOMEM, EINVAL, EOPNOTSUPP and ECANCELED do not indicate a failed device. */
  private static final Set<Integer> DECLINED = Set.of(-4, -11, -12, -22, -95, Ring.CANCELED);

  private final IoSource sockets;
  private final Selector selector;
  private final FileDisk disk;
  private final LongConsumer durationsNs;

  private Optional<Ring> ring = Optional.empty();
  private boolean closed;
  private final RingWrite[] bySlot = new RingWrite[Ring.SLOTS];
  private final BitSet usedSlots = new BitSet();
  private final Ring.Completions completions = this::onCompleted;

  /** The callbacks of the writes that have ended. Bounded by one write per file. */
  private final ArrayDeque<Runnable> callbacks = new ArrayDeque<>();

  /**
   * Creates the instance without a ring.
   *
   * @param selector the selector in which {@code sockets} waits
   * @param durationsNs receives the duration of each write
   */
  public RingWrites(IoSource sockets, Selector selector, FileDisk disk, LongConsumer durationsNs) {
    this.sockets = sockets;
    this.selector = selector;
    this.disk = disk;
    this.durationsNs = durationsNs;
  }

  // ---- writes ----

  @Override
  public void prepare() {
    OptionalInt event = SelectorEvent.descriptor(selector);
    Optional<Ring> opened =
        LinuxCalls.IF_SUPPORTED
            .filter(_ -> event.isPresent())
            .flatMap(linux ->
                WritesLock.create(disk.directory().access())
                    .flatMap(lock -> Ring.open(linux, event.getAsInt(), lock)));
    if (opened.isPresent()) {
      LOG.info("direct writes use io_uring");
      install(opened.get());
    } else {
      LOG.info("io_uring is not available; direct writes use the flush threads");
    }
  }

  private synchronized void install(Ring opened) {
    if (closed) {
      opened.close();
    } else {
      ring = Optional.of(opened);
    }
  }

  @Override
  public synchronized Optional<File> open(String name) {
    if (ring.isEmpty()) {
      return Optional.empty();
    }
    Path path = disk.resolve(name);
    int descriptor = LinuxCalls.IF_SUPPORTED.orElseThrow().openForDirectWrites(path);
    return descriptor < 0 ? Optional.empty() : Optional.of(new RingFile(path, descriptor));
  }

  private synchronized void start(RingWrite write, long position) {
    int slot = usedSlots.nextClearBit(0);
    if (ring.isEmpty() || slot == Ring.SLOTS) {
      write.end(Ring.CANCELED);
      return;
    }
    usedSlots.set(slot);
    bySlot[slot] = write;
    ring.get().add(slot, write.file.descriptor, position, write.blocks);
  }

  private void onCompleted(int slot, int result) {
    usedSlots.clear(slot);
    bySlot[slot].end(result);
  }

  /** Blocks until a write has ended, or a signal arrives. Requires a write in progress. */
  private void awaitAny() {
    Ring open = ring.orElseThrow();
    int before = callbacks.size();
    open.submit(completions);
    if (callbacks.size() == before) {
      open.awaitCompletion();
      open.reap(completions);
    }
  }

  private final class RingFile implements File {
    private final Path path;
    private final int descriptor;

    RingFile(Path path, int descriptor) {
      this.path = path;
      this.descriptor = descriptor;
    }

    @Override
    public Write write(long position, List<ByteBuffer> blocks, Runnable ended) {
      var write = new RingWrite(this, blocks, ended);
      start(write, position);
      return write;
    }

    @Override
    public void close() {
      LinuxCalls.IF_SUPPORTED.orElseThrow().close(descriptor);
    }
  }

  private final class RingWrite implements Write {
    private final RingFile file;

    /** Keeps the memory mapped while the kernel reads it. */
    private final List<ByteBuffer> blocks;

    private final int bytes;
    private final Runnable ended;
    private final long beganNs = System.nanoTime();
    private OptionalInt result = OptionalInt.empty();

    RingWrite(RingFile file, List<ByteBuffer> blocks, Runnable ended) {
      this.file = file;
      this.blocks = blocks;
      this.ended = ended;
      int sum = 0;
      for (ByteBuffer block : blocks) {
        sum += block.remaining();
      }
      this.bytes = sum;
    }

    void end(int bytesOrError) {
      result = OptionalInt.of(bytesOrError);
      callbacks.add(ended);
      if (bytesOrError > 0) {
        durationsNs.accept(System.nanoTime() - beganNs);
      }
    }

    @Override
    public boolean await() {
      int written;
      synchronized (RingWrites.this) {
        while (result.isEmpty()) {
          awaitAny();
        }
        written = result.getAsInt();
      }
      if (written < 0 && !DECLINED.contains(written)) {
        throw FileErrors.writeFailed(file.path, -written);
      }
      return written == bytes;
    }
  }

  // ---- the event loop ----

  @Override
  public void flush() {
    sockets.flush();
  }

  @Override
  public void poll(long timeoutMs) {
    sockets.poll(submit() ? 0 : timeoutMs);
    reap();
    for (Optional<Runnable> next = nextCallback(); next.isPresent(); next = nextCallback()) {
      next.get().run();
    }
  }

  /** Returns whether a callback is already due. */
  private synchronized boolean submit() {
    if (ring.isPresent()) {
      ring.get().submit(completions);
    }
    return !callbacks.isEmpty();
  }

  private synchronized void reap() {
    if (!usedSlots.isEmpty()) {
      ring.orElseThrow().reap(completions);
    }
  }

  private synchronized Optional<Runnable> nextCallback() {
    return Optional.ofNullable(callbacks.poll());
  }

  @Override
  public void wakeup() {
    sockets.wakeup();
  }

  /** Waits for the writes in progress, so that none reaches a file after the broker has stopped. */
  @Override
  public void close() {
    sockets.close();
    synchronized (this) {
      closed = true;
      while (!usedSlots.isEmpty()) {
        awaitAny();
      }
      ring.ifPresent(Ring::close);
      ring = Optional.empty();
    }
  }
}
