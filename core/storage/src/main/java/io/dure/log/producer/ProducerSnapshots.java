package io.dure.log.producer;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.files.FileRemover;
import io.dure.log.files.Load;
import io.dure.log.index.LogFiles;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a log's producer table, each named after the offset (exclusive) that it covers.
 * The most recent few are retained, and so is the first one in every segment, which is at its base
 * offset if the log had producers then. The first segment's snapshot is the only record of earlier
 * producers, so it has a backup copy. A torn or unreadable snapshot is treated as missing.
 */
public final class ProducerSnapshots {
  private static final int KEPT = 3;
  private static final int MAX_PRUNED_AT_ONCE = 4;
  private static final String SUFFIX = ".snapshot";
  private static final String COPY_SUFFIX = ".snapshot.copy";

  private final Disk disk;
  private final String directory;
  private final FileRemover remover;

  /** The offsets of the snapshots, so that a long log does not list its directory for each one. */
  private @Nullable NavigableSet<Long> ends;

  /** The snapshot that the last {@link #prefetch} has read, or -1. */
  private long prefetchedEnd = -1;

  public ProducerSnapshots(LogFiles files) {
    this.disk = files.disk();
    this.directory = files.directory();
    this.remover = files.remover();
  }

  private NavigableSet<Long> ends() {
    if (ends == null) {
      ends =
          disk.list(directory).stream()
              .filter(ProducerSnapshots::isSnapshot)
              .map(ProducerSnapshots::endOf)
              .collect(Collectors.toCollection(TreeSet::new));
    }
    return ends;
  }

  /** Frees the list of an idle log, unless its directory would be expensive to list again. */
  public void releaseMemory(int segments) {
    if (segments == 1) {
      ends = null;
    }
  }

  private Stream<String> paths(long end) {
    return Stream.of(name(end, SUFFIX), name(end, COPY_SUFFIX));
  }

  /** A table and the offset (exclusive) that it covers. */
  public record Snapshot(long end, ProducerTable table) {}

  /**
   * Returns the latest snapshot whose offset is at most {@code end} and at least {@code minOffset}.
   */
  public Optional<Snapshot> newestUpTo(long end, long minOffset) {
    return ends().headSet(end, true).descendingSet().stream()
        .takeWhile(it -> it >= minOffset)
        .flatMap(it -> paths(it).flatMap(path -> read(it, path).stream()))
        .findFirst();
  }

  /** Returns the first snapshot at or after an offset, if it is intact. */
  public Optional<Snapshot> oldestFrom(long offset) {
    return Optional.ofNullable(ends().ceiling(offset)).flatMap(it -> newestUpTo(it, it));
  }

  private Optional<Snapshot> read(long end, String path) {
    Optional<DiskFile> opened = disk.openExisting(path);
    if (opened.isEmpty()) {
      return Optional.empty();
    }
    try (DiskFile file = opened.get()) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(0, bytes);
      var table = new ProducerTable();
      if (!table.decode(bytes.array())) {
        return Optional.empty();
      }
      table.times().writtenBy(disk.modifiedMs(path));
      return Optional.of(new Snapshot(end, table));
    } catch (DiskException e) {
      if (e.unreadable().isEmpty()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * Writes a snapshot without flushing it, and deletes some that are no longer needed.
   *
   * @param committed the high watermark. A truncation starts from the last snapshot at or below it
   * @param segmentOf returns the index of the segment that has an offset
   */
  public void write(
      long end, byte[] encoded, long firstBase, long committed, LongToIntFunction segmentOf) {
    writeOpen(end, encoded).close();
    List<Long> later = new ArrayList<>();
    int previous = -1;
    for (long each : ends().tailSet(firstBase)) {
      int segment = segmentOf.applyAsInt(each);
      if (segment == previous) {
        later.add(each);
      }
      previous = segment;
    }
    Long safe = ends().floor(committed);
    later.stream()
        .limit(Math.max(0, later.size() - KEPT))
        .filter(it -> !it.equals(safe))
        .limit(MAX_PRUNED_AT_ONCE)
        .forEach(this::delete);
  }

  private void delete(long end) {
    paths(end).forEach(remover::remove);
    ends().remove(end);
  }

  /**
   * Writes the snapshot at the base of a new segment or before a first producer, without a flush.
   */
  public void writeAtBase(long base, byte[] encoded) {
    writeOpen(base, encoded).close();
  }

  /**
   * Stores a table that recovery had to replay. An idle log writes no other snapshot, so each
   * restart would replay it again, which renews its producers.
   */
  public void replaceIfLost(long end, ProducerTable table) {
    try {
      if (newestUpTo(end, end).isEmpty()) {
        writeOpen(end, table.encode()).close();
      }
    } catch (DiskException e) {
      if (!e.isTransient()) {
        throw e;
      }
    }
  }

  /** Returns whether a snapshot was written at an offset, whether or not it is intact. */
  public boolean contains(long end) {
    return ends().contains(end);
  }

  public boolean isEmpty() {
    return ends().isEmpty();
  }

  /** Deletes the snapshots from before the first segment. */
  public void deleteBefore(long base) {
    remover.removeLater(List.copyOf(ends().headSet(base)).stream().flatMap(this::paths));
    ends().headSet(base).clear();
  }

  /** Writes a snapshot, and blocks until it is durable. */
  public void writeSync(long end, byte[] encoded) {
    flushAndClose(writeOpen(end, encoded));
    disk.flushDirectory(directory);
  }

  /**
   * Writes two copies of the snapshot for the new first segment, because losing it could allow a
   * producer to write duplicates. Blocks until both are durable.
   */
  public void writeFirstSync(long base, byte[] encoded) {
    flushAndClose(writeOpen(name(base, COPY_SUFFIX), encoded));
    writeSync(base, encoded);
  }

  /**
   * Writes the backup copy of the snapshot at {@code base}, if that snapshot exists. Returns the
   * copy's name, for the caller to flush.
   */
  public Optional<String> copyFirst(long base) {
    return newestUpTo(base, base)
        .map(there -> {
          writeOpen(name(base, COPY_SUFFIX), there.table().encode()).close();
          return name(base, COPY_SUFFIX);
        });
  }

  /**
   * Returns the load after which {@link #copyFirst} does not wait for the device, if it needs one.
   */
  public Optional<Load> prefetch(long base) {
    if (base == prefetchedEnd || (ends != null && !ends.contains(base))) {
      return Optional.empty();
    }
    String path = name(base, SUFFIX);
    return Optional.of(
        new Load() {
          @Override
          public Object key() {
            return path;
          }

          @Override
          public boolean step() {
            try {
              disk.openExisting(path)
                  .ifPresent(file -> {
                    try (file) {
                      var discarded = ByteBuffer.allocate(64 << 10);
                      for (long at = 0; at < file.size(); at += discarded.capacity()) {
                        file.read(at, discarded.clear());
                      }
                    }
                  });
            } catch (DiskException _) {
              // The copy reports it.
            }
            return true;
          }

          @Override
          public void complete() {
            prefetchedEnd = base;
          }
        });
  }

  private static void flushAndClose(DiskFile file) {
    try (file) {
      file.flush();
    }
  }

  /** Overwrites the snapshot file. If the device rejects the write, the file is recreated. */
  private DiskFile writeOpen(long end, byte[] encoded) {
    ends().add(end);
    return writeOpen(name(end, SUFFIX), encoded);
  }

  private DiskFile writeOpen(String name, byte[] encoded) {
    DiskFile file = disk.open(name);
    try {
      file.write(0, ByteBuffer.wrap(encoded));
    } catch (DiskException e) {
      file.close();
      if (e.isTransient()) {
        throw e;
      }
      disk.delete(name);
      file = disk.open(name);
      file.write(0, ByteBuffer.wrap(encoded));
    }
    file.resize(encoded.length);
    return file;
  }

  public String pathOf(long end) {
    return name(end, SUFFIX);
  }

  private String name(long end, String ending) {
    return directory + "/" + String.format("%020d", end) + ending;
  }

  private static boolean isSnapshot(String name) {
    return (name.endsWith(SUFFIX) || name.endsWith(COPY_SUFFIX)) && endOf(name) < Long.MAX_VALUE;
  }

  /** Deletes the snapshots past {@code end}; returns whether there were any. */
  public boolean deleteAfter(long end) {
    List<Long> gone = List.copyOf(ends().tailSet(end, false));
    gone.forEach(this::delete);
    return !gone.isEmpty();
  }

  private static long endOf(String name) {
    try {
      return Long.parseLong(name.substring(0, name.indexOf('.')));
    } catch (NumberFormatException notOurs) {
      return Long.MAX_VALUE;
    }
  }
}
