package io.dure.log.compaction;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.zip.CRC32C;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * An external merge sort of rows of numbers. The caller adds the rows in ascending runs, as long as
 * its memory allows, and then reads their merge. Confined to one thread at a time.
 *
 * <p>The temporary file is created only if the rows exceed a buffer. It is never flushed, and
 * recovery deletes it. It consists of blocks with a length and a checksum, because a wrong number
 * would remove the wrong record.
 */
final class SortedRuns implements AutoCloseable {
  static final int BLOCK_BYTES = 4 << 10;

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int HEADER_BYTES = 8;
  private static final int MAX_NUMBER_BYTES = 10;

  /** A run. Its first row is in memory, so that it needs no block until the merge reaches it. */
  private static final class Run {
    final long[] first;
    final long position;
    long furtherRows;

    Run(long[] first, long position) {
      this.first = first;
      this.position = position;
    }
  }

  private final Disk disk;
  private final String name;
  private final List<Run> runs = new ArrayList<>();
  private final long[] last;
  private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES - HEADER_BYTES);
  private ByteBuffer unwritten = ByteBuffer.allocate(0);
  private Optional<DiskFile> file = Optional.empty();
  private long fileBytes;

  /**
   * @param width the count of numbers in each row
   */
  SortedRuns(Disk disk, String path, int width) {
    this.disk = disk;
    this.name = path + SegmentWriter.CLEANED;
    this.last = new long[width];
  }

  /** Adds a row. If it is smaller than the previous one, it starts a run. */
  void add(long... row) {
    if (runs.isEmpty() || Arrays.compare(row, last) < 0) {
      endBlock();
      runs.add(new Run(row.clone(), fileBytes + unwritten.position()));
    } else {
      if (block.remaining() < row.length * MAX_NUMBER_BYTES) {
        endBlock();
      }
      ByteUtils.writeVarlong(row[0] - last[0], block);
      for (int i = 1; i < row.length; i++) {
        ByteUtils.writeVarlong(row[i], block);
      }
      runs.getLast().furtherRows++;
    }
    System.arraycopy(row, 0, last, 0, last.length);
  }

  private void endBlock() {
    if (block.position() == 0) {
      return;
    }
    if (unwritten.capacity() == 0) {
      unwritten = ByteBuffer.allocate(BUFFER_BYTES);
    } else if (unwritten.remaining() < BLOCK_BYTES) {
      write();
    }
    block.flip();
    int checksum = checksum(block, fileBytes + unwritten.position());
    unwritten.putInt(block.remaining()).putInt(checksum).put(block);
    block.clear();
  }

  private void write() {
    if (file.isEmpty()) {
      disk.delete(name);
      file = Optional.of(disk.open(name));
    }
    int count = unwritten.position();
    file.get().write(fileBytes, unwritten.flip());
    fileBytes += count;
    unwritten.clear();
  }

  /** Includes the position, so that neither zeros nor a misplaced block are valid. */
  private static int checksum(ByteBuffer rows, long position) {
    var crc = new CRC32C();
    crc.update(rows.duplicate());
    return (int) crc.getValue() ^ ~Long.hashCode(position);
  }

  private ByteBuffer readBlock(long position) {
    ByteBuffer bytes = ByteBuffer.allocate(BLOCK_BYTES);
    if (position < fileBytes) {
      file.orElseThrow().read(position, bytes);
    } else {
      bytes.put(unwritten.slice((int) (position - fileBytes), BLOCK_BYTES));
    }
    ByteBuffer rows = bytes.slice(HEADER_BYTES, Math.clamp(bytes.getInt(0), 0, block.capacity()));
    if (bytes.getInt(Integer.BYTES) != checksum(rows, position)) {
      throw DiskException.corrupt(
          "the temporary file %s is corrupt at byte %d".formatted(name, position));
    }
    return rows;
  }

  /** Returns all rows in ascending order. May be called repeatedly, after the last {@link #add}. */
  Merge merge() {
    endBlock();
    return new Merge();
  }

  /** A position in the sorted rows. */
  final class Merge {
    private final PriorityQueue<Cursor> cursors =
        new PriorityQueue<>((a, b) ->
            a.row[0] != b.row[0] ? Long.compare(a.row[0], b.row[0]) : Arrays.compare(a.row, b.row));

    private Merge() {
      runs.forEach(run -> cursors.add(new Cursor(run)));
    }

    boolean hasRow() {
      return !cursors.isEmpty();
    }

    /** Returns a number of the current row. */
    long get(int column) {
      return cursors.element().row[column];
    }

    void advance() {
      Cursor smallest = cursors.remove();
      if (smallest.furtherRows > 0) {
        smallest.advance();
        cursors.add(smallest);
      }
    }
  }

  private final class Cursor {
    final long[] row;
    long furtherRows;
    private long position;
    private ByteBuffer rows = ByteBuffer.allocate(0);

    Cursor(Run run) {
      row = run.first.clone();
      furtherRows = run.furtherRows;
      position = run.position;
    }

    void advance() {
      if (!rows.hasRemaining()) {
        rows = readBlock(position);
        position += HEADER_BYTES + rows.remaining();
      }
      row[0] += ByteUtils.readVarlong(rows);
      for (int i = 1; i < row.length; i++) {
        row[i] = ByteUtils.readVarlong(rows);
      }
      furtherRows--;
    }
  }

  /** Discards the rows and deletes the file. New rows may be added afterwards. */
  @Override
  public void close() {
    runs.clear();
    block.clear();
    unwritten.clear();
    fileBytes = 0;
    Optional<DiskFile> open = file;
    file = Optional.empty();
    if (open.isPresent()) {
      open.get().close();
      disk.delete(name);
    }
  }
}
