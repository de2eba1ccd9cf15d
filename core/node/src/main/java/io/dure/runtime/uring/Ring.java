package io.dure.runtime.uring;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.dure.base.Check;
import io.dure.runtime.storage.LinuxCalls;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The submission and completion queues that a process shares with the kernel, as io_uring(7)
 * describes them. The only operation is a vectored write with {@code RWF_DSYNC}. The caller
 * identifies each write by a slot below {@link #SLOTS} that is not in use, so neither queue can
 * overflow. Not thread-safe.
 */
final class Ring {
  static final int SLOTS = 256;
  static final int MAX_BUFFERS = 16;

  private static final int SYS_SETUP = 425;
  private static final int SYS_ENTER = 426;
  private static final int SYS_REGISTER = 427;

  /** Completions do not interrupt a running thread. Kernels before 5.19 reject this flag. */
  private static final int SETUP_COOP_TASKRUN = 1 << 8;

  private static final int ENTER_GETEVENTS = 1;
  private static final int REGISTER_FILES = 2;
  private static final int UNREGISTER_FILES = 3;
  private static final int REGISTER_EVENTFD = 4;
  private static final long OFF_SQES = 0x1000_0000L;
  private static final byte OP_WRITEV = 2;
  private static final int RWF_DSYNC = 2;

  // Sizes and field offsets of the kernel's structures.
  private static final int PARAMS_BYTES = 120;
  private static final int PARAMS_CQ_ENTRIES = 4;
  private static final int PARAMS_FLAGS = 8;
  private static final int PARAMS_SQ_TAIL = 44;
  private static final int PARAMS_SQ_ARRAY = 64;
  private static final int PARAMS_CQ_HEAD = 80;
  private static final int PARAMS_CQ_TAIL = 84;
  private static final int PARAMS_CQES = 100;
  private static final int SQE_BYTES = 64;
  private static final int SQE_FD = 4;
  private static final int SQE_OFFSET = 8;
  private static final int SQE_ADDRESS = 16;
  private static final int SQE_LENGTH = 24;
  private static final int SQE_RW_FLAGS = 28;
  private static final int SQE_USER_DATA = 32;
  private static final int CQE_BYTES = 16;
  private static final int CQE_RESULT = 8;
  private static final int IOVEC_BYTES = 16;

  /** The result of a write that the kernel did not accept. */
  static final int CANCELED = -125;

  private static final VarHandle COUNTER = JAVA_INT.varHandle();

  /** Receives the outcome of a write. */
  interface Completions {
    /** Accepts the number of bytes written, or a negated error number. */
    void accept(int slot, int result);
  }

  private final LinuxCalls linux;
  private final int descriptor;
  private final MemorySegment queues;
  private final MemorySegment entries;
  private final MemorySegment vectors =
      Arena.ofAuto().allocate((long) SLOTS * MAX_BUFFERS * IOVEC_BYTES, Long.BYTES);
  private final long sqTailAt;
  private final long cqHeadAt;
  private final long cqTailAt;
  private final long cqesAt;
  private final int cqMask;

  /** The number of entries that the kernel has taken. Like its counters, it wraps around. */
  private int submitted;

  private int added;

  private Ring(
      LinuxCalls linux,
      int descriptor,
      MemorySegment params,
      MemorySegment queues,
      MemorySegment entries) {
    this.linux = linux;
    this.descriptor = descriptor;
    this.queues = queues;
    this.entries = entries;
    this.sqTailAt = params.get(JAVA_INT, PARAMS_SQ_TAIL);
    this.cqHeadAt = params.get(JAVA_INT, PARAMS_CQ_HEAD);
    this.cqTailAt = params.get(JAVA_INT, PARAMS_CQ_TAIL);
    this.cqesAt = params.get(JAVA_INT, PARAMS_CQES);
    this.cqMask = params.get(JAVA_INT, PARAMS_CQ_ENTRIES) - 1;
    long arrayAt = params.get(JAVA_INT, PARAMS_SQ_ARRAY);
    for (int i = 0; i < SLOTS; i++) {
      queues.set(JAVA_INT, arrayAt + ((long) i * Integer.BYTES), i);
    }
  }

  /**
   * Creates a ring that signals {@code eventDescriptor} whenever a write completes. Returns empty
   * if the kernel is too old or forbids io_uring, as most container runtimes do by default.
   *
   * @param lockFile an existing file, which stays locked until the ring is closed or, if the
   *     process is killed, until the last write has ended
   */
  static Optional<Ring> open(LinuxCalls linux, int eventDescriptor, Path lockFile) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment params = arena.allocate(PARAMS_BYTES, Long.BYTES);
      params.set(JAVA_INT, PARAMS_FLAGS, SETUP_COOP_TASKRUN);
      int descriptor = (int) linux.syscall(SYS_SETUP, SLOTS, params.address(), 0, 0);
      if (descriptor < 0) {
        return Optional.empty();
      }
      // One mapping holds both queues, and the array of submissions comes last.
      long queueBytes = params.get(JAVA_INT, PARAMS_SQ_ARRAY) + ((long) SLOTS * Integer.BYTES);
      Optional<MemorySegment> queues = linux.mapShared(descriptor, 0, queueBytes);
      Optional<MemorySegment> entries =
          linux.mapShared(descriptor, OFF_SQES, (long) SLOTS * SQE_BYTES);
      long event = arena.allocateFrom(JAVA_INT, eventDescriptor).address();
      if (queues.isEmpty()
          || entries.isEmpty()
          || linux.syscall(SYS_REGISTER, descriptor, REGISTER_EVENTFD, event, 1) < 0
          || !holdLock(linux, descriptor, lockFile)) {
        linux.close(descriptor);
        return Optional.empty();
      }
      return Optional.of(new Ring(linux, descriptor, params, queues.get(), entries.get()));
    }
  }

  /** Locks a file through a reference that only the ring has. */
  private static boolean holdLock(LinuxCalls linux, int ring, Path file) {
    int locked = linux.openLocked(file);
    if (locked < 0) {
      return false;
    }
    try (Arena arena = Arena.ofConfined()) {
      long files = arena.allocateFrom(JAVA_INT, locked).address();
      return linux.syscall(SYS_REGISTER, ring, REGISTER_FILES, files, 1) == 0;
    } finally {
      linux.close(locked);
    }
  }

  /** Queues a write for the next {@link #submit}. The buffers must be outside the heap. */
  void add(int slot, int file, long position, List<ByteBuffer> buffers) {
    Check.that(buffers.size() <= MAX_BUFFERS, "a write has %d buffers", buffers.size());
    long first = (long) slot * MAX_BUFFERS * IOVEC_BYTES;
    long at = first;
    for (ByteBuffer buffer : buffers) {
      vectors.set(JAVA_LONG, at, MemorySegment.ofBuffer(buffer).address());
      vectors.set(JAVA_LONG, at + Long.BYTES, buffer.remaining());
      at += IOVEC_BYTES;
    }
    long entry = entryAt(added++);
    entries.set(JAVA_BYTE, entry, OP_WRITEV);
    entries.set(JAVA_INT, entry + SQE_FD, file);
    entries.set(JAVA_LONG, entry + SQE_OFFSET, position);
    entries.set(JAVA_LONG, entry + SQE_ADDRESS, vectors.address() + first);
    entries.set(JAVA_INT, entry + SQE_LENGTH, buffers.size());
    entries.set(JAVA_INT, entry + SQE_RW_FLAGS, RWF_DSYNC);
    entries.set(JAVA_LONG, entry + SQE_USER_DATA, slot);
  }

  private static long entryAt(int counter) {
    return (long) (counter & (SLOTS - 1)) * SQE_BYTES;
  }

  /**
   * Passes the queued writes to the kernel with one system call. Those that it does not take are
   * withdrawn, and complete with {@link #CANCELED}.
   */
  void submit(Completions rejected) {
    if (added == submitted) {
      return;
    }
    COUNTER.setRelease(queues, sqTailAt, added);
    submitted += Math.max(0, (int) linux.syscall(SYS_ENTER, descriptor, added - submitted, 0, 0));
    while (added != submitted) {
      rejected.accept((int) entries.get(JAVA_LONG, entryAt(--added) + SQE_USER_DATA), CANCELED);
    }
    COUNTER.setRelease(queues, sqTailAt, added);
  }

  /** Reports the writes that have completed, without a system call. */
  void reap(Completions completions) {
    int tail = (int) COUNTER.getAcquire(queues, cqTailAt);
    for (int head = queues.get(JAVA_INT, cqHeadAt); head != tail; ) {
      long entry = cqesAt + ((long) (head & cqMask) * CQE_BYTES);
      int slot = (int) queues.get(JAVA_LONG, entry);
      int result = queues.get(JAVA_INT, entry + CQE_RESULT);
      COUNTER.setRelease(queues, cqHeadAt, ++head);
      completions.accept(slot, result);
    }
  }

  /** Blocks until {@link #reap} has something to report, or a signal arrives. */
  void awaitCompletion() {
    linux.syscall(SYS_ENTER, descriptor, 0, 1, ENTER_GETEVENTS);
  }

  /** Releases the lock explicitly, because the mappings keep the ring until they are collected. */
  void close() {
    linux.syscall(SYS_REGISTER, descriptor, UNREGISTER_FILES, 0, 0);
    linux.close(descriptor);
  }
}
