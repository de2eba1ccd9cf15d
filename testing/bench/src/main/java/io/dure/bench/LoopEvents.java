package io.dure.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Observes the event loops from within a broker; see {@link LoopAgent}. Each event becomes a line
 * of a file, with its kind, amount and stack, separated by tabs. The CPU time of these observations
 * does not count toward a turn.
 */
public final class LoopEvents {
  enum Kind {
    /** A turn of at least a millisecond. The amount is its CPU time in nanoseconds. */
    TURN,
    /** The stack of a turn that has become long. */
    LONG_TURN_SAMPLE,
    /** A read of an index file. The amount is the number of bytes from the device. */
    INDEX_READ,
    /** The deletion, replacement, truncation or last close of a segment or an index, in bytes. */
    FREE
  }

  private static final long MIN_TURN_NS = 1_000_000;
  private static final long SAMPLED_TURN_NS = 25_000_000;
  private static final long SAMPLE_INTERVAL_NS = 10_000_000;
  private static final int FRAMES = 14;
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final Map<Thread, Loop> LOOPS = new ConcurrentHashMap<>();
  private static volatile PrintStream out = System.err;

  private static final class Loop {
    final AtomicLong turnStartNs = new AtomicLong(THREADS.getCurrentThreadCpuTime());
    long readBytes;
  }

  private interface Observation {
    void run(Loop loop) throws IOException;
  }

  private LoopEvents() {}

  static void start(Path file) throws IOException {
    out = new PrintStream(Files.newOutputStream(file), true, StandardCharsets.UTF_8);
    Thread.ofPlatform().daemon().name("bench-sampler").start(LoopEvents::sample);
  }

  private static void sample() {
    while (true) {
      LockSupport.parkNanos(SAMPLE_INTERVAL_NS);
      LOOPS.forEach((thread, loop) -> {
        if (THREADS.getThreadCpuTime(thread.threadId()) - loop.turnStartNs.get()
            > SAMPLED_TURN_NS) {
          write(Kind.LONG_TURN_SAMPLE, 1, stackOf(thread));
        }
      });
    }
  }

  public static void onTurn() {
    Loop loop = LOOPS.computeIfAbsent(Thread.currentThread(), _ -> new Loop());
    long nowNs = THREADS.getCurrentThreadCpuTime();
    long turnNs = nowNs - loop.turnStartNs.getAndSet(nowNs);
    if (turnNs >= MIN_TURN_NS) {
      write(Kind.TURN, turnNs, "");
      loop.turnStartNs.set(THREADS.getCurrentThreadCpuTime());
    }
  }

  public static void beforeRead(Path file) {
    if (isIndex(file)) {
      observe(loop -> loop.readBytes = deviceReadBytes());
    }
  }

  public static void afterRead(Path file) {
    if (isIndex(file)) {
      observe(loop -> count(Kind.INDEX_READ, deviceReadBytes() - loop.readBytes));
    }
  }

  public static void onResize(Path file, long size) {
    observe(_ -> countFree(file, file.toFile().length() - size));
  }

  public static void onUnlink(Path file) {
    onResize(file, 0);
  }

  public static void onClose(Path file, FileChannel channel) {
    observe(_ -> countFree(file, channel.isOpen() && !Files.exists(file) ? channel.size() : 0));
  }

  private static void countFree(Path file, long bytes) {
    if (isIndex(file) || file.getFileName().toString().contains(".log")) {
      count(Kind.FREE, bytes);
    }
  }

  private static boolean isIndex(Path file) {
    return file.toString().endsWith("index");
  }

  private static long deviceReadBytes() throws IOException {
    return ProcStat.counter(Files.readString(Path.of("/proc/thread-self/io")), "read_bytes:");
  }

  private static void observe(Observation observation) {
    Loop loop = LOOPS.get(Thread.currentThread());
    if (loop == null) {
      return;
    }
    long startNs = THREADS.getCurrentThreadCpuTime();
    try {
      observation.run(loop);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    loop.turnStartNs.addAndGet(THREADS.getCurrentThreadCpuTime() - startNs);
  }

  private static void count(Kind kind, long bytes) {
    if (bytes > 0) {
      write(kind, bytes, stackOf(Thread.currentThread()));
    }
  }

  private static String stackOf(Thread thread) {
    return Stream.of(thread.getStackTrace())
        .filter(it ->
            it.getClassName().startsWith("io.dure.")
                && !it.getClassName().startsWith("io.dure.bench."))
        .filter(
            it -> !it.getMethodName().startsWith("lambda$") && !it.getClassName().contains("$$"))
        .limit(FRAMES)
        .map(it ->
            it.getClassName().substring(it.getClassName().lastIndexOf('.') + 1)
                + "."
                + it.getMethodName())
        .collect(Collectors.joining(" < "));
  }

  private static void write(Kind kind, long amount, String stack) {
    out.println(kind + "\t" + amount + "\t" + stack);
  }
}
