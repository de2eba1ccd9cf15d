package io.dure.bench.micro;

import io.dure.base.DiskFile;
import io.dure.runtime.storage.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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

/**
 * Compares two ways to make appends to six files durable: an fsync of each file, and one additional
 * write of all data to a preallocated file, as the journal does.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class DurableAppend {
  private static final int FILES = 6;
  private static final int BLOCK_BYTES = 4096;
  private static final long JOURNAL_BYTES = 32L << 20;

  /** The size at which the files are truncated. */
  private static final long MAX_BYTES = 64L << 20;

  @Param({"16384", "131072"})
  int eachBytes;

  private final List<DiskFile> logs = new ArrayList<>();
  private Path directory;
  private FileDisk disk;
  private ExecutorService flushers;
  private DiskFile journal;
  private DiskFile.BlockWriter journalBlocks;
  private ByteBuffer all;
  private long end;
  private long journalEnd;

  @Setup(Level.Trial)
  public void open() throws IOException {
    directory = Files.createTempDirectory("dure-micro-");
    disk = FileDisk.open(directory);
    flushers = Executors.newFixedThreadPool(FILES);
    for (int i = 0; i < FILES; i++) {
      logs.add(disk.open("log-" + i));
    }
    int bytes = FILES * eachBytes;
    all = ByteBuffer.allocateDirect(bytes + BLOCK_BYTES).alignedSlice(BLOCK_BYTES).limit(bytes);
    journal = disk.open("journal");
    journalBlocks = journal.openBlockWriter();
    for (long at = 0; at < JOURNAL_BYTES; at += bytes) {
      journalBlocks.write(at, List.of(all.duplicate()));
    }
    journal.flush();
  }

  private void append() {
    if (end >= MAX_BYTES) {
      logs.forEach(log -> log.resize(0));
      end = 0;
    }
    logs.forEach(log -> log.write(end, all.slice(0, eachBytes)));
    end += eachBytes;
  }

  @Benchmark
  public void flushEach() {
    append();
    CompletableFuture.allOf(
            logs.stream()
                .map(log -> CompletableFuture.runAsync(log::flush, flushers))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  @Benchmark
  public void writeAllOnceMore() {
    append();
    journalEnd = journalEnd >= JOURNAL_BYTES ? 0 : journalEnd;
    journalBlocks.write(journalEnd, List.of(all.duplicate()));
    journalEnd += all.limit();
    journal.flush();
  }

  @TearDown(Level.Trial)
  public void delete() throws IOException {
    flushers.shutdown();
    logs.forEach(DiskFile::close);
    journalBlocks.close();
    journal.close();
    disk.close();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
