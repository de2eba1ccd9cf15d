package io.dure.bench.micro;

import io.dure.log.PartitionLog;
import io.dure.log.settings.LogSettings;
import io.dure.runtime.storage.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures appending one batch to a leader's log, without a flush. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class LogAppend {
  private static final long MAX_BYTES = 512L << 20;

  @Param({"100", "16384", "131072"})
  int batchBytes;

  private Path directory;
  private FileDisk disk;
  private PartitionLog log;
  private ByteBuffer batch;
  private long written;
  private int opened;

  @Setup(Level.Trial)
  public void open() throws IOException {
    directory = Files.createTempDirectory("dure-micro-");
    disk = FileDisk.open(directory);
    batch = Batches.of(batchBytes);
    next();
  }

  private void next() {
    log = PartitionLog.open(disk, "log-" + opened++, LogSettings.DEFAULT);
    written = 0;
  }

  @Benchmark
  public Object append() {
    written += batchBytes;
    if (written > MAX_BYTES) {
      log.resetTo(0);
      written = 0;
    }
    return log.appendAsLeader(batch.duplicate(), 1, 0);
  }

  @TearDown(Level.Trial)
  public void delete() throws IOException {
    log.closeWithoutFlush();
    disk.close();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
