package io.dure.log.recovery;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.format.EpochHistory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The file {@code leader-epochs} of a log: the offset at which each leader epoch starts, under a
 * checksum. Recovery verifies the epochs of the batches past the recovery point against it. The
 * file uses the same text format as a recovery point:
 *
 * <pre>
 * version: 1
 * epochs: 0@0 3@91
 * crc: (the CRC-32C of the preceding lines)
 * </pre>
 *
 * @param directory the log's directory
 */
public record EpochFile(Disk disk, String directory) {
  public static final String NAME = "leader-epochs";

  private static final String HEAD = "version: 1\nepochs: ";

  /** Far larger than the epochs of any log require; a longer file is corrupt. */
  private static final int MAX_BYTES = 16 << 20;

  public String path() {
    return directory + "/" + NAME;
  }

  public boolean exists() {
    return disk.exists(path());
  }

  /**
   * Returns the entries, of which there is at least one, or empty if the file is missing, torn or
   * corrupt. A file that the device cannot read is deleted, so that its replacement uses different
   * blocks.
   */
  public Optional<List<EpochHistory.Entry>> read() {
    if (!exists()) {
      return Optional.empty();
    }
    try (DiskFile file = disk.open(path())) {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), MAX_BYTES));
      file.read(0, bytes);
      return decode(new String(bytes.array(), StandardCharsets.US_ASCII));
    } catch (DiskException e) {
      if (e.unreadable().isEmpty()) {
        throw e;
      }
      disk.delete(path());
      return Optional.empty();
    }
  }

  /**
   * Ignores bytes after the checksum, because a power loss may preserve the size of a longer
   * version.
   */
  private static Optional<List<EpochHistory.Entry>> decode(String text) {
    int crcAt = text.indexOf("\ncrc: ") + 1;
    if (!text.startsWith(HEAD)
        || crcAt <= HEAD.length()
        || !text.startsWith(checksumLine(text.substring(0, crcAt)), crcAt)) {
      return Optional.empty();
    }
    List<EpochHistory.Entry> entries = new ArrayList<>();
    for (String word : text.substring(HEAD.length(), crcAt - 1).split(" ", -1)) {
      int at = word.indexOf('@');
      entries.add(
          new EpochHistory.Entry(
              Integer.parseInt(word.substring(0, at)), Long.parseLong(word.substring(at + 1))));
    }
    return Optional.of(entries);
  }

  /** Overwrites the file in place, without a flush. {@code entries} must not be empty. */
  public void write(List<EpochHistory.Entry> entries) {
    List<String> words = entries.stream().map(e -> e.epoch() + "@" + e.start()).toList();
    String text = HEAD + String.join(" ", words) + "\n";
    byte[] bytes = (text + checksumLine(text)).getBytes(StandardCharsets.US_ASCII);
    try (DiskFile file = disk.open(path())) {
      file.write(0, ByteBuffer.wrap(bytes));
      if (file.size() > bytes.length) {
        file.resize(bytes.length);
      }
    }
  }

  /** Blocks until the content is durable. May be called on any thread. */
  public void flush() {
    try (DiskFile file = disk.open(path())) {
      file.flush();
    }
  }

  private static String checksumLine(String text) {
    var crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.US_ASCII));
    return "crc: " + crc.getValue() + "\n";
  }
}
