package io.dure.bench;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Removes records from the brokers' caches, so that a consumer reads them from the disk. */
final class Caches {
  /** Dure's tail cache keeps records for a minute, and examines them once a second. */
  private static final Duration TAIL_CACHE_EXPIRY = Duration.ofSeconds(63);

  private static final int POSIX_FADV_DONTNEED = 4;
  private static final MethodHandle OPEN = function("open", ADDRESS, JAVA_INT);
  private static final MethodHandle CLOSE = function("close", JAVA_INT);
  private static final MethodHandle ADVISE =
      function("posix_fadvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);

  private Caches() {}

  /** Waits until the records that have been written so far are at most in the page cache. */
  static void awaitExpiry(Cluster cluster) throws InterruptedException {
    if (cluster.system() == Cluster.System.DURE) {
      Thread.sleep(TAIL_CACHE_EXPIRY);
    }
  }

  /** Drops the brokers' large files from the page cache, which needs no privileges. */
  static void evictPages(Cluster cluster) throws IOException, InterruptedException {
    evictPages(cluster.directory(), 1 << 20);
    Leftovers.await();
  }

  /** Drops the files of more than {@code minBytes} below a directory from the page cache. */
  static void evictPages(Path directory, long minBytes) throws IOException, InterruptedException {
    Leftovers.sync();
    for (File file : filesBelow(directory.toFile())) {
      if (file.length() > minBytes) {
        evict(file);
      }
    }
  }

  /** Lists files, of which a running broker may delete some meanwhile. */
  static List<File> filesBelow(File file) {
    File[] entries = file.listFiles();
    return entries == null
        ? List.of(file)
        : Stream.of(entries).flatMap(it -> filesBelow(it).stream()).toList();
  }

  private static void evict(File file) throws IOException {
    boolean evicted;
    try (Arena arena = Arena.ofConfined()) {
      int descriptor = (int) OPEN.invokeExact(arena.allocateFrom(file.getPath()), 0);
      evicted = (int) ADVISE.invokeExact(descriptor, 0L, 0L, POSIX_FADV_DONTNEED) == 0;
      var _ = (int) CLOSE.invokeExact(descriptor);
    } catch (Throwable e) {
      throw new IOException(e);
    }
    if (!evicted && file.exists()) {
      throw new IOException("cannot evict " + file + " from the page cache");
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(String name, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, arguments));
  }
}
