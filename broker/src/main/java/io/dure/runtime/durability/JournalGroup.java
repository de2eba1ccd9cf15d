package io.dure.runtime.durability;

import io.dure.base.Disk;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Entries that are written to the {@link Journal} together. A group begins at a block of 4 KiB, so
 * that a torn write never reaches the group before it. Each sector begins with the number of the
 * group: a device writes a sector as a whole, so a torn group can be told from a damaged one.
 *
 * @param number see {@link #number}
 * @param needed numbers of the files that logs needed when the group was written
 * @param ends whether the file ends here, and the next one goes on
 * @param bootId the boot in which the group was written. Only earlier releases use it
 * @param blockBytes the bytes that the group takes in its file
 */
record JournalGroup(
    long number,
    Set<Integer> needed,
    boolean ends,
    String bootId,
    List<Entry> entries,
    int blockBytes) {
  static final int BLOCK_BYTES = 4096;

  private static final int SECTOR_BYTES = 512;
  private static final int STAMP_BYTES = 8;
  private static final int CRC_AT = STAMP_BYTES;
  private static final int SIZE_AT = CRC_AT + 4;

  static final int MOST_FILES = 8;

  /** Checksum, size, needed files, flag, number of entries, length of the boot id. */
  private static final int HEAD_BYTES = 15 + 4 * MOST_FILES;

  private static final int ENTRY_BYTES = 40;
  private static final int MAX_BOOT_ID_BYTES = 128;
  private static final byte[] PADDING = new byte[BLOCK_BYTES];

  /** More than any group has. */
  private static final int MOST_BYTES = 4 << 20;

  /**
   * Record batches of one partition.
   *
   * @param mark the log's mark that counts them, see {@link Journal#newMark}
   * @param end the end of the log behind them (exclusive)
   * @param at where the batches begin in the content of a group that was read; 0 before
   */
  record Entry(PartitionId partition, long mark, long end, List<ByteBuffer> batches, int at) {
    Entry {
      batches = List.copyOf(batches);
    }

    Entry(PartitionId partition, long mark, long end, List<ByteBuffer> batches) {
      this(partition, mark, end, batches, 0);
    }

    int sizeBytes() {
      int bytes = ENTRY_BYTES;
      for (int i = 0; i < batches.size(); i++) {
        bytes += batches.get(i).remaining();
      }
      return bytes;
    }
  }

  /** What stands where a group is looked for. */
  sealed interface Found {
    record Whole(JournalGroup group) implements Found {}

    /** None, or one whose write never ended. */
    record None() implements Found {}

    /** A group that was whole once. */
    record Damaged() implements Found {}
  }

  /** Reads at a position until the buffer is full or the file ends. */
  @FunctionalInterface
  interface Bytes {
    int read(long position, ByteBuffer into);
  }

  /** The {@code index}-th group of a file. Groups with greater numbers were written later. */
  static long number(int file, int index) {
    return (long) file << 32 | index;
  }

  static int fileOf(long number) {
    return (int) (number >>> 32);
  }

  static int indexOf(long number) {
    return (int) number;
  }

  /** An upper bound of the bytes that a group with entries of {@code bytes} takes. */
  static int blockBytes(int bytes) {
    int content = HEAD_BYTES + MAX_BOOT_ID_BYTES + bytes;
    int sectors = content / (SECTOR_BYTES - STAMP_BYTES) + 1;
    return upToBlock(sectors * SECTOR_BYTES);
  }

  /** A buffer for groups. It begins where a block may begin, see {@link Disk#openForBlocks}. */
  static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocateDirect(bytes + BLOCK_BYTES).alignedSlice(BLOCK_BYTES);
  }

  private static int upToBlock(int bytes) {
    return (bytes + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
  }

  // ---- writing ----

  /** Writes the group at the position of {@code out}, which is at the beginning of a block. */
  static void encode(
      long number,
      Set<Integer> needed,
      boolean ends,
      String bootId,
      List<Entry> entries,
      ByteBuffer out) {
    int start = out.position();
    var content = new Content(out, number);
    ByteBuffer name = StandardCharsets.UTF_8.encode(bootId);
    ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES + name.remaining());
    head.position(SIZE_AT - CRC_AT + 4);
    needed.forEach(head::putInt);
    head.position(SIZE_AT - CRC_AT + 4 + 4 * MOST_FILES);
    head.put((byte) (ends ? 1 : 0)).putInt(entries.size());
    head.putShort((short) name.remaining()).put(name);
    content.put(head.flip());
    for (Entry entry : entries) {
      ByteBuffer about = ByteBuffer.allocate(ENTRY_BYTES);
      UUID topic = entry.partition().topic().value();
      about.putLong(topic.getMostSignificantBits()).putLong(topic.getLeastSignificantBits());
      about.putInt(entry.partition().index()).putLong(entry.mark()).putLong(entry.end());
      about.putInt(entry.sizeBytes() - ENTRY_BYTES);
      content.put(about.flip());
      entry.batches().forEach(content::put);
    }
    out.putInt(start + SIZE_AT, content.bytes);
    int end = start + upToBlock(out.position() - start);
    out.put(PADDING, 0, end - out.position());
    out.putInt(start + CRC_AT, crc(out, start, content.bytes));
  }

  /** The content of a group, spread over sectors that each begin with a stamp. */
  private static final class Content {
    private final ByteBuffer out;
    private final long stamp;
    private int bytes;

    Content(ByteBuffer out, long stamp) {
      this.out = out;
      this.stamp = stamp;
    }

    void put(ByteBuffer from) {
      int at = from.position();
      while (at < from.limit()) {
        int inSector = out.position() % SECTOR_BYTES;
        if (inSector == 0) {
          out.putLong(stamp);
          inSector = STAMP_BYTES;
        }
        int count = Math.min(from.limit() - at, SECTOR_BYTES - inSector);
        out.put(out.position(), from, at, count);
        out.position(out.position() + count);
        at += count;
      }
      bytes += from.remaining();
    }
  }

  private static int sectors(int contentBytes) {
    int each = SECTOR_BYTES - STAMP_BYTES;
    return (contentBytes + each - 1) / each;
  }

  /** The checksum of all sectors, but for the field that has it. */
  private static int crc(ByteBuffer bytes, int start, int contentBytes) {
    var crc = new CRC32C();
    int end = start + sectors(contentBytes) * SECTOR_BYTES;
    crc.update(bytes.duplicate().limit(start + CRC_AT).position(start));
    crc.update(bytes.duplicate().limit(end).position(start + SIZE_AT));
    return (int) crc.getValue();
  }

  // ---- reading ----

  /**
   * Reads the groups of one file. It reuses its buffers, because touching fresh heap for each group
   * takes longer than reading it. The batches of a group are valid until the next read.
   */
  static final class Reader {
    private final Bytes file;
    private ByteBuffer sectors = ByteBuffer.allocate(SECTOR_BYTES);
    private ByteBuffer content = ByteBuffer.allocate(0);

    Reader(Bytes file) {
      this.file = file;
    }

    /** Reads the group with this number, which would stand at {@code at}. */
    Found read(long at, long number) {
      if (!fill(at, SECTOR_BYTES) || sectors.getLong(0) != number) {
        return new Found.None();
      }
      int contentBytes = sectors.getInt(SIZE_AT);
      if (contentBytes < HEAD_BYTES || contentBytes > MOST_BYTES) {
        return new Found.Damaged();
      }
      int size = sectors(contentBytes) * SECTOR_BYTES;
      if (!fill(at, size)) {
        return new Found.None();
      }
      for (int sector = 0; sector < size; sector += SECTOR_BYTES) {
        if (sectors.getLong(sector) != number) {
          return new Found.None();
        }
      }
      if (sectors.getInt(CRC_AT) != crc(sectors, 0, contentBytes)) {
        return new Found.Damaged();
      }
      content = cleared(content, contentBytes);
      return new Found.Whole(decode(number, copyContent(sectors, content), upToBlock(size)));
    }

    /** Returns false if the file ends before {@code count} bytes. */
    private boolean fill(long at, int count) {
      sectors = cleared(sectors, count);
      file.read(at, sectors);
      return sectors.flip().remaining() == count;
    }

    private static ByteBuffer cleared(ByteBuffer buffer, int count) {
      ByteBuffer fitting =
          buffer.capacity() >= count
              ? buffer
              : ByteBuffer.allocate(Math.max(count, 2 * buffer.capacity()));
      return fitting.clear().limit(count);
    }
  }

  /** Reads {@code count} bytes of a group's content, which begin at {@code from} in it. */
  static ByteBuffer readContent(Bytes file, long groupAt, int from, int count) {
    int each = SECTOR_BYTES - STAMP_BYTES;
    int first = from / each;
    int sectors = sectors(from + count) - first;
    ByteBuffer all = ByteBuffer.allocate(sectors * SECTOR_BYTES);
    file.read(groupAt + (long) first * SECTOR_BYTES, all);
    return copyContent(all.flip(), ByteBuffer.allocate(sectors * each))
        .slice(from - first * each, count);
  }

  /** Fills {@code content} from the sectors without their stamps, and returns it. */
  private static ByteBuffer copyContent(ByteBuffer sectors, ByteBuffer content) {
    for (int at = 0; content.hasRemaining(); at += SECTOR_BYTES) {
      int count = Math.min(content.remaining(), SECTOR_BYTES - STAMP_BYTES);
      content.put(content.position(), sectors, at + STAMP_BYTES, count);
      content.position(content.position() + count);
    }
    return content.flip();
  }

  private static JournalGroup decode(long number, ByteBuffer content, int blockBytes) {
    content.position(SIZE_AT - CRC_AT + 4);
    var needed = new TreeSet<Integer>();
    for (int i = 0; i < MOST_FILES; i++) {
      needed.add(content.getInt());
    }
    needed.remove(0);
    boolean ends = content.get() == 1;
    int count = content.getInt();
    ByteBuffer name = content.slice(content.position() + 2, content.getShort(content.position()));
    content.position(content.position() + 2 + name.remaining());
    var entries = new ArrayList<Entry>();
    for (int i = 0; i < count; i++) {
      var topic = new TopicId(new UUID(content.getLong(), content.getLong()));
      var partition = new PartitionId(topic, content.getInt());
      long mark = content.getLong();
      long end = content.getLong();
      int bytes = content.getInt();
      int at = content.position();
      entries.add(new Entry(partition, mark, end, List.of(content.slice(at, bytes)), at));
      content.position(at + bytes);
    }
    String bootId = StandardCharsets.UTF_8.decode(name).toString();
    return new JournalGroup(number, needed, ends, bootId, entries, blockBytes);
  }
}
