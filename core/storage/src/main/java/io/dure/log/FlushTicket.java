package io.dure.log;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.log.recovery.EpochFile;
import io.dure.log.segment.BufferedTail;
import io.dure.log.segment.RecoveryPoint;
import java.util.List;
import java.util.Optional;

/**
 * A single flush of a log: the files to flush, and the offset up to which the log is durable
 * afterward. Created on the log's event loop by {@link PartitionLog#beginFlush}. {@link #run}
 * blocks and may run on another thread; the event loop then passes the ticket to {@link
 * PartitionLog#flushed}. Used by one thread at a time.
 */
public final class FlushTicket {
  private final Scope scope;
  private final long generation;
  private final long end;
  private final Optional<RecoveryPoint> checkpoint;
  private final Optional<byte[]> producers;
  private boolean isWritten;

  /**
   * The files and directories to flush.
   *
   * @param files files that stay open
   * @param paths files that are opened one at a time, unless they have been deleted
   * @param directoryVersion the version of the directory contents that becomes durable
   * @param checkpointSequence the sequence number of the recovery point among the files, or -1
   * @param epochFile present if it has been written since its last flush
   * @param epochsVersion the version of the epoch file that becomes durable
   */
  record Scope(
      Disk disk,
      List<DiskFile> files,
      List<String> paths,
      List<String> directories,
      long directoryVersion,
      long checkpointSequence,
      Optional<EpochFile> epochFile,
      long epochsVersion) {
    Scope {
      files = List.copyOf(files);
      paths = List.copyOf(paths);

      directories = List.copyOf(directories);
    }
  }

  FlushTicket(
      Scope scope,
      long generation,
      long end,
      Optional<RecoveryPoint> checkpoint,
      Optional<byte[]> producers) {
    this.scope = scope;
    this.generation = generation;
    this.end = end;
    this.checkpoint = checkpoint;
    this.producers = producers;
  }

  /**
   * Performs the first half of {@link #run} ahead of it: writes the appends that exist only in this
   * process, without making them durable. This call blocks.
   */
  public void write() {
    if (!isWritten) {
      for (DiskFile file : scope.files()) {
        if (file instanceof BufferedTail tail) {
          tail.writeAppends();
        }
      }
      isWritten = true;
    }
  }

  /**
   * Blocks until all data that the log contained when the ticket was created is durable. A failed
   * flush must not be retried.
   */
  public void run() {
    write();
    scope.epochFile().ifPresent(EpochFile::flush);
    for (DiskFile file : scope.files()) {
      if (file instanceof BufferedTail tail) {
        tail.flushWritten();
      } else {
        file.flush();
      }
    }
    for (String path : scope.paths()) {
      scope.disk().openExisting(path).ifPresent(FlushTicket::flushAndClose);
    }

    for (String directory : scope.directories()) {
      scope.disk().flushDirectory(directory);
    }
  }

  private static void flushAndClose(DiskFile file) {
    try (file) {
      file.flush();
    }
  }

  /**
   * Returns the log's generation when the ticket was created; see {@link PartitionLog#generation}.
   */
  public long generation() {
    return generation;
  }

  /**
   * Returns the offset (exclusive) up to which the log is durable after {@link #run}, unless it has
   * been truncated in the meantime.
   */
  public long end() {
    return end;
  }

  Scope scope() {
    return scope;
  }

  /** Returns the recovery point that becomes valid with this flush, if one is due. */
  Optional<RecoveryPoint> checkpoint() {
    return checkpoint;
  }

  /**
   * Returns the encoded producer table as of {@link #end}, to be stored with the recovery point.
   */
  Optional<byte[]> producers() {
    return producers;
  }
}
