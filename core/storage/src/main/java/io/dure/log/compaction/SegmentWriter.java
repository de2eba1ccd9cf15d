package io.dure.log.compaction;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import io.dure.log.index.LogFiles;
import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import java.nio.ByteBuffer;

/**
 * Writes the compacted segment that will replace a group of segments. The file has the suffix
 * {@code .cleaned} while it is being written and {@code .swap} once it is durable. The name
 * includes the segment's version, which recovery uses to determine whether a recovery point lists
 * it. Ranges of offsets without records become {@link EmptyBatch}es.
 */
public final class SegmentWriter {
  public static final String CLEANED = LogFiles.STAGED;
  public static final String SWAP = ".swap";

  private static final int BUFFER_BYTES = 256 << 10;

  private final Disk disk;
  private final String directory;
  private final LogSettings settings;
  private final Segment segment;
  private final DiskFile file;
  private ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
  private int writtenBytes;
  private long emptyFrom = -1;
  private long emptyEnd;
  private int emptyEpoch;
  private String name;

  public SegmentWriter(Disk disk, String directory, Compaction.Group group, LogSettings settings) {
    this.disk = disk;
    this.directory = directory;
    this.settings = settings;
    int version = 1;
    for (Compaction.Source source : group.sources()) {
      version = Math.max(version, source.segment().version() + 1);
    }
    this.segment = group.sources().getFirst().segment().successor(version);
    this.name = directory + "/" + Segment.name(group.base()) + "." + version + CLEANED;
    disk.delete(name);
    this.file = disk.open(name);
  }

  /** Appends the retained part of the next source batch. */
  public void append(ByteBuffer batch, ByteBuffer left) {
    if (left.hasRemaining()) {
      endRun();
      put(left);
      return;
    }
    int epoch = BatchFormat.leaderEpoch(batch, 0);
    long from = BatchFormat.baseOffset(batch, 0);
    long end = BatchFormat.endOffset(batch, 0);
    if (emptyFrom >= 0 && (epoch != emptyEpoch || end - emptyFrom > EmptyBatch.MAX_OFFSETS)) {
      endRun();
    }
    if (emptyFrom < 0) {
      emptyFrom = from;
      emptyEpoch = epoch;
    }
    emptyEnd = end;
  }

  private void endRun() {
    if (emptyFrom >= 0) {
      put(EmptyBatch.of(emptyFrom, emptyEnd, emptyEpoch));
      emptyFrom = -1;
    }
  }

  private void put(ByteBuffer batch) {
    segment.noteBatch(batch, batch.position(), settings);
    if (buffer.remaining() < batch.remaining()) {
      flushBuffer();
    }
    if (buffer.capacity() < batch.remaining()) {
      file.write(writtenBytes, batch.duplicate());
      writtenBytes += batch.remaining();
    } else {
      buffer.put(batch.duplicate());
    }
  }

  private void flushBuffer() {
    buffer.flip();
    int size = buffer.remaining();
    file.write(writtenBytes, buffer);
    writtenBytes += size;
    buffer.clear();
  }

  /** Blocks until the segment is durable as a {@code .swap} file. */
  public void finish() {
    endRun();
    flushBuffer();
    buffer = ByteBuffer.allocate(0);
    file.flush();
    String swap = name.substring(0, name.length() - CLEANED.length()) + SWAP;
    disk.rename(name, swap);
    name = swap;
    disk.flushDirectory(directory);
  }

  /** Returns the new segment for the log to install. */
  public Segment segment() {
    return segment;
  }

  /**
   * Renames the file to the segment's final name, after a durable recovery point has listed it. If
   * a crash interrupts the rename, recovery completes it.
   */
  public void rename() {
    file.close();
    segment.swapIn(name);
  }

  public void abandon() {
    file.close();
    disk.delete(name);
    segment.discardStaged();
  }
}
