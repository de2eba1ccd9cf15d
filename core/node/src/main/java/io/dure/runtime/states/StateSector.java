package io.dure.runtime.states;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * One sector of version 2 of {@code replica-states}. A write consists of full sectors, and a device
 * writes each sector atomically. A power loss therefore leaves each sector of a write either valid
 * or zero, and never affects an earlier write.
 */
record StateSector(StateSector.Write write, List<StateEntry> entries) {
  static final int BYTES = 512;

  /** "DRS" and the version. */
  private static final int MAGIC = 0x44525302;

  private static final int HEADER_BYTES = 22;
  private static final int CHECKSUM_AT = BYTES - 4;
  static final int MAX_ENTRIES = (CHECKSUM_AT - HEADER_BYTES) / StateEntryCodec.MAX_BYTES;

  /**
   * The write that a sector belongs to.
   *
   * @param sequence increases by one with each write, also across snapshots and restarts
   * @param firstSector its position in the file, in sectors
   */
  record Write(long sequence, int firstSector, int sectors) {}

  /** Encodes one write, which has at least one sector. */
  static ByteBuffer encode(long sequence, int firstSector, List<StateEntry> entries) {
    int sectors = Math.max(1, Math.ceilDiv(entries.size(), MAX_ENTRIES));
    ByteBuffer bytes = ByteBuffer.allocate(sectors * BYTES);
    for (int i = 0; i < sectors; i++) {
      List<StateEntry> part =
          entries.subList(i * MAX_ENTRIES, Math.min(entries.size(), (i + 1) * MAX_ENTRIES));
      ByteBuffer out = bytes.slice(i * BYTES, BYTES);
      out.putInt(MAGIC).putLong(sequence).putInt(firstSector).putInt(sectors);
      out.putShort((short) part.size());
      part.forEach(entry -> StateEntryCodec.encode(entry, out));
      out.putInt(CHECKSUM_AT, checksum(out, firstSector + i));
    }
    return bytes;
  }

  /** Decodes the sector with the given number in a file. Returns empty if it is invalid. */
  static Optional<StateSector> decode(ByteBuffer file, int number) {
    ByteBuffer in = file.slice(number * BYTES, BYTES);
    if (in.getInt() != MAGIC || in.getInt(CHECKSUM_AT) != checksum(in, number)) {
      return Optional.empty();
    }
    var write = new Write(in.getLong(), in.getInt(), in.getInt());
    List<StateEntry> entries = new ArrayList<>();
    for (int left = in.getShort(); left > 0; left--) {
      entries.add(StateEntryCodec.decode(in));
    }
    return Optional.of(new StateSector(write, entries));
  }

  static boolean isZero(ByteBuffer file, int number) {
    return file.slice(number * BYTES, BYTES).equals(ByteBuffer.allocate(BYTES));
  }

  /**
   * Returns the checksum of a sector. It covers the sector number, so that a misplaced sector is
   * invalid.
   */
  private static int checksum(ByteBuffer sector, int number) {
    var crc = new CRC32C();
    crc.update(ByteBuffer.allocate(4).putInt(0, number));
    crc.update(sector.slice(0, CHECKSUM_AT));
    return (int) crc.getValue();
  }
}
