package io.dure.bench;

import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Measures the disk and the loopback interface without a broker. Each probe stops after a second or
 * 1 GiB.
 *
 * <p>Before the produce turns and {@code keys}, the driver measures the machine without a broker
 * and prints the medians in a second table:
 *
 * <ul>
 *   <li>direct writes of 192 KiB, each followed by {@code fdatasync}, that overwrite one file, as a
 *       journal does;
 *   <li>direct writes of 1 MiB, each followed by {@code fdatasync}, that append to a new file, as a
 *       log does;
 *   <li>256 MiB through the page cache, followed by {@code fdatasync}, as Kafka writes;
 *   <li>direct writes of 44 KiB to six files at once, as the logs of a default producer do (the
 *       figures are those of one file);
 *   <li>overwrites of 4 KiB while all cores are busy, which show whether the host pauses the
 *       machine;
 *   <li>one loopback TCP connection, with the CPU time of the receiving thread.
 * </ul>
 */
final class MachineFloor {
  private static final String OVERWRITE = "direct write and fdatasync, 192 KiB, overwriting";
  private static final String APPEND = "direct write and fdatasync, 1 MiB, appending";
  private static final String CACHED =
      "write through the page cache and fdatasync, 256 MiB, appending";
  private static final String SPREAD =
      "direct write and fdatasync, 44 KiB, appending to 6 files at once";
  private static final String BUSY =
      "direct write and fdatasync, 4 KiB, overwriting, all cores busy";
  private static final String LOOPBACK = "loopback TCP, 96 KiB per write, receiver";
  private static final int MIB = 1 << 20;
  private static final int ALIGNMENT = 4 << 10;
  private static final int OVERWRITTEN_BYTES = 128 * MIB;
  private static final int REQUEST_BYTES = 96 << 10;
  private static final long MAX_BYTES = 1L << 30;
  private static final long MAX_NS = 1_000_000_000;

  private final Map<String, List<Map<String, Double>>> runs = new LinkedHashMap<>();

  /** Runs each probe once, with a temporary file in the directory. */
  void measure(Path directory) throws Exception {
    add(OVERWRITE, disk(directory, 2 * REQUEST_BYTES, OVERWRITTEN_BYTES));
    add(APPEND, disk(directory, MIB, 0));
    add(CACHED, cached(directory));
    add(SPREAD, spread(directory));
    add(BUSY, busy(directory));
    add(LOOPBACK, loopback());
  }

  /** Writes as Apache Kafka does. The flushes stand for the kernel's writeback. */
  private static Figures cached(Path directory) throws IOException {
    ByteBuffer data = ByteBuffer.allocateDirect(MIB).put(Workloads.value(MIB));
    Path path = Files.createTempFile(directory, "bench-floor-", "");
    try (var file = FileChannel.open(path, WRITE)) {
      return repeat(() -> {
        int written = 0;
        while (written < 256 * MIB) {
          written += file.write(data.clear());
        }
        file.force(false);
        return written;
      });
    } finally {
      Files.delete(path);
    }
  }

  /** Writes as a broker does for a default producer. Returns the figures of one of the files. */
  private static Figures spread(Path directory) throws Exception {
    Callable<Figures> append = () -> disk(directory, 44 << 10, 0);
    try (var threads = Executors.newCachedThreadPool()) {
      Figures last = new Figures();
      for (Future<Figures> each : threads.invokeAll(Collections.nCopies(6, append))) {
        last = each.get();
      }
      return last;
    }
  }

  /** Writes as the journal does, while a thread spins on each core. */
  private static Figures busy(Path directory) throws IOException {
    var done = new AtomicBoolean();
    try (var threads = Executors.newCachedThreadPool()) {
      for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
        threads.execute(() -> {
          while (!done.get()) {
            Thread.yield();
          }
        });
      }
      try {
        return disk(directory, ALIGNMENT, 32 * MIB);
      } finally {
        done.set(true);
      }
    }
  }

  private void add(String probe, Figures figures) {
    System.out.println("machine  " + probe + "  " + Report.format(figures.values()));
    runs.computeIfAbsent(probe, _ -> new ArrayList<>()).add(figures.values());
  }

  /** Adds a produce rate, times the replicas on this disk, as a share of the disk's rates. */
  Figures addDiskShares(Figures produced, int replicas) {
    double written = replicas * produced.values().getOrDefault(EncodedLoads.MIB_PER_SECOND, 0.0);
    return produced
        .put("% of disk, overwriting", 100 * written / medianRate(OVERWRITE))
        .put("% of disk, appending", 100 * written / medianRate(APPEND));
  }

  private double medianRate(String probe) {
    return Report.median(runs.getOrDefault(probe, List.of()), EncodedLoads.MIB_PER_SECOND);
  }

  /** Returns the figures of all runs by probe. */
  Map<String, List<Map<String, Double>>> runs() {
    return runs;
  }

  /** Writes to a file of {@code existingBytes} in a circle, or appends if that is 0. */
  private static Figures disk(Path directory, int flushBytes, int existingBytes)
      throws IOException {
    ByteBuffer data = ByteBuffer.allocateDirect(MIB + ALIGNMENT).alignedSlice(ALIGNMENT);
    data.put(Workloads.value(MIB));
    Path path = Files.createTempFile(directory, "bench-floor-", "");
    try (var file = FileChannel.open(path, WRITE, direct())) {
      while (file.position() < existingBytes) {
        file.write(data.clear().limit(MIB));
      }
      file.force(true);
      file.position(0);
      return repeat(() -> {
        if (existingBytes > 0 && file.position() + flushBytes > existingBytes) {
          file.position(0);
        }
        int written = file.write(data.clear().limit(flushBytes));
        file.force(false);
        return written;
      });
    } finally {
      Files.delete(path);
    }
  }

  private static Figures loopback() throws Exception {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (var server = ServerSocketChannel.open().bind(address);
        var sender = SocketChannel.open(server.getLocalAddress());
        var receiver = server.accept()) {
      ByteBuffer out = ByteBuffer.allocateDirect(REQUEST_BYTES);
      var sending =
          new FutureTask<>(() -> {
            try (sender) {
              return repeat(() -> sender.write(out.clear()));
            }
          });
      Thread.ofPlatform().daemon().start(sending);
      ByteBuffer in = ByteBuffer.allocateDirect(REQUEST_BYTES);
      var interval = new Interval();
      long bytes = 0;
      while (receiver.read(in.clear()) >= 0) {
        bytes += in.position();
      }
      Figures figures = interval.figures(bytes);
      sending.get();
      return figures;
    }
  }

  /** An I/O operation that returns the number of bytes transferred. */
  private interface Transfer {
    int run() throws IOException;
  }

  private static Figures repeat(Transfer transfer) throws IOException {
    var interval = new Interval();
    var machine = MachineUse.start();
    long bytes = 0;
    int count = 0;
    long longestNs = 0;
    long nowNs = System.nanoTime();
    for (; bytes < MAX_BYTES && nowNs - interval.startedNs() < MAX_NS; count++) {
      long beforeNs = nowNs;
      bytes += transfer.run();
      nowNs = System.nanoTime();
      longestNs = Math.max(longestNs, nowNs - beforeNs);
    }
    Figures figures =
        interval
            .figures(bytes)
            .put("mean ms", (nowNs - interval.startedNs()) / 1e6 / count)
            .put("max ms", longestNs / 1e6);
    machine.figures().values().forEach(figures::put);
    return figures;
  }

  /** The start of a measurement on the current thread. */
  private record Interval(long startedNs, long cpuNs) {
    Interval() {
      this(System.nanoTime(), threadCpuNs());
    }

    Figures figures(long bytes) {
      double mib = bytes / (double) MIB;
      return new Figures()
          .put(EncodedLoads.MIB_PER_SECOND, mib / ((System.nanoTime() - startedNs) / 1e9))
          .put("thread CPU s/GiB", (threadCpuNs() - cpuNs) / 1e9 / (mib / 1024));
    }

    private static long threadCpuNs() {
      return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
  }

  /** Looks up the option by name, because the compiler warns about any other use of its class. */
  private static OpenOption direct() {
    try {
      return (OpenOption)
          Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
    } catch (ReflectiveOperationException e) {
      throw new UnsupportedOperationException("this JDK has no direct I/O", e);
    }
  }
}
