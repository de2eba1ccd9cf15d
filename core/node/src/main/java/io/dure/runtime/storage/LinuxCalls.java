package io.dure.runtime.storage;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * System calls that make writes cheaper, and that the JDK does not offer. They are used only on
 * Linux for x86-64 and AArch64; every caller has a portable alternative. Loading this class takes
 * about a tenth of a second, so it must not be used first on an event loop.
 */
final class LinuxCalls {
  private static final int O_RDONLY = 0;
  private static final int O_WRONLY = 1;
  private static final int FALLOC_FL_KEEP_SIZE = 1;
  private static final int O_CLOEXEC = 0x80000;
  private static final int PROT_READ_WRITE = 3;
  private static final int MAP_PRIVATE_ANONYMOUS = 0x22;
  private static final int MADV_DONTNEED = 4;
  private static final int MADV_HUGEPAGE = 14;
  private static final long HUGE_PAGE_BYTES = 2L << 20;

  static final Optional<LinuxCalls> IF_SUPPORTED =
      System.getProperty("os.name").equals("Linux")
              && Set.of("amd64", "aarch64").contains(System.getProperty("os.arch"))
          ? Optional.of(new LinuxCalls())
          : Optional.empty();

  private final MethodHandle open =
      link("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
  private final MethodHandle close = link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
  private final MethodHandle syncfs = link("syncfs", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
  private final MethodHandle fallocate =
      link("fallocate", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG));
  private final MethodHandle mmap =
      link(
          "mmap",
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG));
  private final MethodHandle munmap =
      link("munmap", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG));
  private final MethodHandle madvise =
      link("madvise", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));

  private LinuxCalls() {}

  private static MethodHandle link(String name, FunctionDescriptor type) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
  }

  /**
   * Maps memory that the kernel backs with huge pages if it can. A write from such memory reaches
   * the device in a few large pieces. Pages become resident when they are first used, and the
   * mapping is removed once no buffer refers to it.
   */
  Optional<ByteBuffer> mapHugePages(int bytes) {
    long mapped = bytes + HUGE_PAGE_BYTES;
    long address = call(mmap, 0L, mapped, PROT_READ_WRITE, MAP_PRIVATE_ANONYMOUS, -1, 0L);
    if (address == -1) {
      return Optional.empty();
    }
    long aligned = Math.ceilDiv(address, HUGE_PAGE_BYTES) * HUGE_PAGE_BYTES;
    call(madvise, aligned, (long) bytes, MADV_HUGEPAGE);
    return Optional.of(
        MemorySegment.ofAddress(aligned)
            .reinterpret(bytes, Arena.ofAuto(), _ -> call(munmap, address, mapped))
            .asByteBuffer());
  }

  /** Frees the pages of a result of {@link #mapHugePages}, which then reads as zeros. */
  void discardPages(ByteBuffer mapped) {
    try {
      call(
          madvise,
          MemorySegment.ofBuffer(mapped).address(),
          (long) mapped.capacity(),
          MADV_DONTNEED);
    } finally {
      Reference.reachabilityFence(mapped);
    }
  }

  /**
   * Writes all modified data of the file system that contains {@code directory}. Returns whether it
   * succeeded.
   */
  boolean syncFileSystem(Path directory) {
    int descriptor = open(directory, O_RDONLY);
    if (descriptor < 0) {
      return false;
    }
    long result = call(syncfs, descriptor);
    call(close, descriptor);
    return result == 0;
  }

  /** Allocates the blocks of a range, if the file system can. The file keeps its size. */
  void allocate(Path file, long position, long count) {
    int descriptor = open(file, O_WRONLY);
    if (descriptor >= 0) {
      call(fallocate, descriptor, FALLOC_FL_KEEP_SIZE, position, count);
      call(close, descriptor);
    }
  }

  private int open(Path path, int flags) {
    try (Arena arena = Arena.ofConfined()) {
      Charset names = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
      MemorySegment name = arena.allocateFrom(JAVA_BYTE, (path + "\0").getBytes(names));
      return (int) call(open, name, flags | O_CLOEXEC);
    }
  }

  private static long call(MethodHandle function, Object... arguments) {
    try {
      return ((Number) function.invokeWithArguments(arguments)).longValue();
    } catch (Throwable e) {
      throw new IllegalStateException("a system call could not be made", e);
    }
  }
}
