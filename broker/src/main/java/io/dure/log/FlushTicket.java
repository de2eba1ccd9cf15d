package io.dure.log;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.log.recovery.EpochFile;
import io.dure.log.segment.RecoveryPoint;
import java.util.List;
import java.util.Optional;

/**
 * One flush of one log: what to flush, and how far the log is durable afterwards. Taken on the
 * log's event loop by {@link PartitionLog#beginFlush}. {@link #run} blocks and may run on another
 * thread; then the event loop passes the ticket to {@link PartitionLog#flushed}. Immutable.
 */
public final class FlushTicket {
  private final Scope scope;
  private final long generation;
  private final long end;
  private final Optional<RecoveryPoint> checkpoint;
  private final Optional<byte[]> producers;

  /**
   * The files and folders to flush.
   *
   * @param files files that stay open
   * @param passing files that are closed after their flush
   * @param namesVersion the version of the folders' contents that becomes durable
   * @param checkpointSequence the sequence number of the recovery point among the files, or -1
   * @param epochFile present if it was written since its last flush
   * @param epochsVersion the version of the epoch file that becomes durable
   */
  record Scope(
      Disk disk,
      List<DiskFile> files,
      List<DiskFile> passing,
      List<String> folders,
      long namesVersion,
      long checkpointSequence,
      Optional<EpochFile> epochFile,
      long epochsVersion) {
    Scope {
      files = List.copyOf(files);
      passing = List.copyOf(passing);
      folders = List.copyOf(folders);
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
   * Blocks until everything that the log held when the ticket was taken is durable. A failed flush
   * must not be repeated.
   */
  public void run() {
    scope.epochFile().ifPresent(EpochFile::flush);
    for (DiskFile file : scope.files()) {
      file.flush();
    }
    for (DiskFile file : scope.passing()) {
      file.flush();
      file.close();
    }
    for (String folder : scope.folders()) {
      scope.disk().flushFolder(folder);
    }
  }

  /** The log's generation when the ticket was taken; see {@link PartitionLog#generation}. */
  public long generation() {
    return generation;
  }

  /**
   * Everything below (exclusive) is durable after {@link #run}, unless the log was cut meanwhile.
   */
  public long end() {
    return end;
  }

  Scope scope() {
    return scope;
  }

  /** The recovery point that becomes valid with this flush, if one is due. */
  Optional<RecoveryPoint> checkpoint() {
    return checkpoint;
  }

  /** The encoded producer table as of {@link #end}, to be stored with the recovery point. */
  Optional<byte[]> producers() {
    return producers;
  }
}
