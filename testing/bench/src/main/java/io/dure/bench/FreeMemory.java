package io.dure.bench;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Pre-faults free memory. A virtual machine may return unused memory to its host, and the next
 * program that touches it waits up to 2 s per GiB, which would penalize a random turn. Returning
 * the memory can stall the disk for 100 ms at a time, so this is used only for workloads that fill
 * the page cache.
 *
 * <p>The driver touches memory before each turn of {@code produce}. For {@code encoded} and {@code
 * compressed}, it keeps three times {@code --mib} of free memory in the machine by holding one page
 * in every 512 KiB.
 */
final class FreeMemory {
  private static final long MAX_BYTES = 3L << 29;
  private static final int SHARE = 3;
  private static final long PAGE_BYTES = 4 << 10;
  private static final long STRIDE_BYTES = 512 << 10;
  private static final int MADV_DONTNEED = 4;
  private static final int MADV_NOHUGEPAGE = 15;
  private static final int READ_WRITE = 0x3;
  private static final int PRIVATE_ANONYMOUS = 0x22;
  private static final MethodHandle MMAP =
      function(
          "mmap",
          FunctionDescriptor.of(
              ADDRESS, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG));
  private static final MethodHandle MADVISE =
      function("madvise", FunctionDescriptor.ofVoid(ADDRESS, JAVA_LONG, JAVA_INT));

  private FreeMemory() {}

  /**
   * Briefly touches a third of the free memory, so that the next workload does not have to wait for
   * it.
   */
  static void prefault() throws IOException {
    long bytes = Math.min(availableBytes() / SHARE, MAX_BYTES);
    if (bytes > 0) {
      try (Arena memory = Arena.ofConfined()) {
        memory.allocate(bytes); // allocation zeroes the memory
      }
    }
  }

  /**
   * Keeps free memory in the virtual machine until this process ends, up to a third of it. Linux
   * returns only free blocks of 2 MiB or more to the host, and allocates from smaller blocks first.
   * This method therefore touches the memory and frees all but one page in every 512 KiB.
   */
  static void retain(long wantedBytes) throws IOException {
    long bytes = Math.min(availableBytes() / SHARE, wantedBytes) / STRIDE_BYTES * STRIDE_BYTES;
    MemorySegment memory = map(bytes);
    advise(memory, MADV_NOHUGEPAGE);
    for (long at = 0; at < bytes; at += PAGE_BYTES) {
      memory.set(JAVA_BYTE, at, (byte) 1);
    }
    for (long at = 0; at < bytes; at += STRIDE_BYTES) {
      advise(memory.asSlice(at + PAGE_BYTES, STRIDE_BYTES - PAGE_BYTES), MADV_DONTNEED);
    }
  }

  /** Maps anonymous memory. Unlike an allocation, this does not touch it. */
  @SuppressWarnings("restricted")
  private static MemorySegment map(long bytes) throws IOException {
    MemorySegment memory;
    try {
      memory = (MemorySegment) MMAP.invokeExact(0L, bytes, READ_WRITE, PRIVATE_ANONYMOUS, -1, 0L);
    } catch (Throwable e) {
      throw new IllegalStateException("mmap failed", e);
    }
    if (memory.address() == -1) {
      throw new IOException("could not map " + bytes + " bytes of memory");
    }
    return memory.reinterpret(bytes);
  }

  private static void advise(MemorySegment memory, int advice) {
    try {
      MADVISE.invokeExact(memory, memory.byteSize(), advice);
    } catch (Throwable e) {
      throw new IllegalStateException("madvise failed", e);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(String name, FunctionDescriptor descriptor) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
  }

  private static long availableBytes() throws IOException {
    return Files.readString(Path.of("/proc/meminfo"))
        .lines()
        .filter(line -> line.startsWith("MemAvailable:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
        .findFirst()
        .orElse(0);
  }
}
