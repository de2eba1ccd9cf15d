package io.dure.runtime.durability;

import io.dure.base.DiskFile;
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
 * A set of entries written to the {@link Journal} together. A group is aligned to a 4 KiB block, so
 * that a torn write never affects the previous group. Each sector starts with the group number;
 * because a device writes sectors atomically, a torn group can be distinguished from a corrupt one.
 *
 * @param number see {@link #number}
 * @param needed the numbers of the files that logs needed when the group was written
 * @param ends whether this group seals the file and the journal continues in the next one
 * @param bootId the boot ID at the time of writing. Used only by earlier releases
 * @param blockBytes the size of the group in its file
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

  static final int MAX_FILES = 8;

  /** The header size: checksum, size, needed files, flag, entry count and boot ID length. */
  private static final int HEAD_BYTES = 15 + 4 * MAX_FILES;

  private static final int ENTRY_BYTES = 40;
  private static final int MAX_BOOT_ID_BYTES = 128;
  private static final byte[] PADDING = new byte[BLOCK_BYTES];

  /** An upper bound on the size of any group. */
  private static final int MAX_BYTES = 4 << 20;

  /**
   * The record batches of one partition.
   *
   * @param mark the log's mark under which the batches are valid, see {@link Journal#newMark}
   * @param end the log end offset after the batches (exclusive)
   * @param at the position of the batches in the content of a group that was read; otherwise 0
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

  /** The result of reading a group at a position. */
  sealed interface Found {
    record Intact(JournalGroup group) implements Found {}

    /** There is no group, or its write never completed. */
    record None() implements Found {}

    /** A group that was written completely but is now corrupt. */
    record Damaged() implements Found {}
  }

  /** Reads at a position until the buffer is full or the file ends. */
  @FunctionalInterface
  interface Bytes {
    int read(long position, ByteBuffer into);
  }

  /**
   * Returns the number of the {@code index}-th group of a file. Groups with higher numbers were
   * written later.
   */
  static long number(int file, int index) {
    return (long) file << 32 | index;
  }

  static int fileOf(long number) {
    return (int) (number >>> 32);
  }

  static int indexOf(long number) {
    return (int) number;
  }

  /** Returns an upper bound on the size of a group whose entries total {@code bytes}. */
  static int blockBytes(int bytes) {
    int content = HEAD_BYTES + MAX_BOOT_ID_BYTES + bytes;
    int sectors = content / (SECTOR_BYTES - STAMP_BYTES) + 1;
    return roundUpToBlock(sectors * SECTOR_BYTES);
  }

  /** Allocates a block-aligned buffer for groups, see {@link DiskFile.BlockWriter}. */
  static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocateDirect(bytes + BLOCK_BYTES).alignedSlice(BLOCK_BYTES);
  }

  private static int roundUpToBlock(int bytes) {
    return (bytes + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
  }

  // ---- writing ----

  /** Writes the group at the position of {@code out}, which must be block-aligned. */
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
    head.position(SIZE_AT - CRC_AT + 4 + 4 * MAX_FILES);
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
    int end = start + roundUpToBlock(out.position() - start);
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

  /** Returns the checksum of all sectors, excluding the checksum field. */
  private static int crc(ByteBuffer bytes, int start, int contentBytes) {
    var crc = new CRC32C();
    int end = start + sectors(contentBytes) * SECTOR_BYTES;
    crc.update(bytes.duplicate().limit(start + CRC_AT).position(start));
    crc.update(bytes.duplicate().limit(end).position(start + SIZE_AT));
    return (int) crc.getValue();
  }

  // ---- reading ----

  /**
   * Reads the groups of one file. Buffers are reused, because touching new heap memory for each
   * group takes longer than reading it. The batches of a group are valid until the next read.
   */
  static final class Reader {
    private final Bytes file;
    private ByteBuffer sectors = ByteBuffer.allocate(SECTOR_BYTES);
    private ByteBuffer content = ByteBuffer.allocate(0);

    Reader(Bytes file) {
      this.file = file;
    }

    /**
     * Reads the group with the given number, which is expected at position {@code at}. A wrong
     * stamp means a torn write, unless the checksum shows that only the stamp is corrupt.
     */
    Found read(long at, long number) {
      if (!fill(at, SECTOR_BYTES)) {
        return new Found.None();
      }
      boolean isWhole = sectors.getLong(0) == number;
      int contentBytes = sectors.getInt(SIZE_AT);
      if (contentBytes < HEAD_BYTES || contentBytes > MAX_BYTES) {
        return isWhole ? new Found.Damaged() : new Found.None();
      }
      int size = sectors(contentBytes) * SECTOR_BYTES;
      if (!fill(at, size)) {
        return tornUnlessSizeIsCorrupt(at, number);
      }
      for (int sector = 0; sector < size; sector += SECTOR_BYTES) {
        isWhole &= sectors.getLong(sector) == number;
        sectors.putLong(sector, number);
      }
      if (sectors.getInt(CRC_AT) != crc(sectors, 0, contentBytes)) {
        return isWhole ? new Found.Damaged() : tornUnlessSizeIsCorrupt(at, number);
      }
      content = cleared(content, contentBytes);
      return new Found.Intact(decode(number, copyContent(sectors, content), roundUpToBlock(size)));
    }

    /**
     * A size that has grown makes a complete group appear to lack sectors. The checksum then
     * matches for a size that ends in the last sector with the group's stamp.
     */
    private Found tornUnlessSizeIsCorrupt(long at, long number) {
      int stamped = 0;
      while (stamped < sectors(MAX_BYTES)
          && fill(at + (long) stamped * SECTOR_BYTES, SECTOR_BYTES)
          && sectors.getLong(0) == number) {
        stamped++;
      }
      if (stamped > 0 && fill(at, stamped * SECTOR_BYTES)) {
        for (int size = stamped * (SECTOR_BYTES - STAMP_BYTES); sectors(size) == stamped; size--) {
          if (sectors.getInt(CRC_AT) == crc(sectors.putInt(SIZE_AT, size), 0, size)) {
            return new Found.Damaged();
          }
        }
      }
      return new Found.None();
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

  /** Returns the position of a group in its file, without the stamps of the preceding sectors. */
  static int contentPosition(long groupAt) {
    return Math.toIntExact(groupAt / SECTOR_BYTES * (SECTOR_BYTES - STAMP_BYTES));
  }

  /** Reads the batches of an entry, which start at a {@linkplain #contentPosition position}. */
  static ByteBuffer readBatches(Bytes file, int position) {
    int bytes = readContent(file, position - Integer.BYTES, Integer.BYTES).getInt();
    return readContent(file, position, bytes);
  }

  /** Reads the end offset of the entry whose batches start at a position. */
  static long readEnd(Bytes file, int position) {
    return readContent(file, position - Integer.BYTES - Long.BYTES, Long.BYTES).getLong();
  }

  private static ByteBuffer readContent(Bytes file, int from, int count) {
    int each = SECTOR_BYTES - STAMP_BYTES;
    int first = from / each;
    int sectors = sectors(from + count) - first;
    ByteBuffer all = ByteBuffer.allocate(sectors * SECTOR_BYTES);
    file.read((long) first * SECTOR_BYTES, all);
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
    for (int i = 0; i < MAX_FILES; i++) {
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
