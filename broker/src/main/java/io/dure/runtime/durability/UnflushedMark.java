package io.dure.runtime.durability;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A file in the directory of a log whose replica acknowledges records before it flushes the log. A
 * process that finds it knows that the log alone may lack acknowledged records.
 *
 * <p>There are two such files with the same content, because a replica that loses its only mark
 * together with the page cache would take itself for complete.
 *
 * @param bootId the boot in which the mark was written. Only earlier releases use it
 * @param journal the number of the journal entries that hold the unflushed records; empty if these
 *     are only in the page cache
 */
public record UnflushedMark(String bootId, OptionalLong journal) {
  /** Says that unflushed records are lost, and that no journal entry is to be replayed. */
  static final UnflushedMark LOST = new UnflushedMark("lost", OptionalLong.empty());

  private static final List<String> NAMES = List.of("unflushed", "unflushed.copy");
  private static final String JOURNAL = "\njournal ";
  private static final int MOST_BYTES = 256;
  private static final Pattern PARTITION_FOLDER = Pattern.compile(".+-[0-9]+");

  /** The folders of partitions that have a mark. */
  static Stream<String> folders(Disk disk) {
    return disk.list("").stream()
        .filter(name -> PARTITION_FOLDER.matcher(name).matches() && exists(disk, name));
  }

  private static boolean exists(Disk disk, String folder) {
    return NAMES.stream().anyMatch(name -> disk.exists(folder + "/" + name));
  }

  /**
   * The mark of a folder, if it has one. An empty one has never been durable, and is none. If the
   * files differ, one is damaged or was about to be replaced: one that does not rely on the journal
   * takes precedence, and otherwise the newer one.
   */
  public static Optional<UnflushedMark> read(Disk disk, String folder) {
    return NAMES.stream()
        .flatMap(name -> readFile(disk, folder + "/" + name).stream())
        .max(Comparator.comparingLong(mark -> mark.journal().orElse(Long.MAX_VALUE)));
  }

  private static Optional<UnflushedMark> readFile(Disk disk, String name) {
    if (!disk.exists(name)) {
      return Optional.empty();
    }
    try (DiskFile file = disk.open(name)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), MOST_BYTES));
      file.read(0, bytes);
      String text = StandardCharsets.UTF_8.decode(bytes.flip()).toString();
      if (text.isEmpty() || text.charAt(0) == 0) {
        return Optional.empty();
      }
      return Optional.of(parse(text));
    }
  }

  /** A damaged mark has no journal number, so its replica is incomplete. */
  private static UnflushedMark parse(String text) {
    int at = text.indexOf(JOURNAL);
    String number = at < 0 ? "" : text.substring(at + JOURNAL.length()).replaceFirst(" .*", "");
    if (number.matches("[0-9]{1,18}")) {
      var mark = new UnflushedMark(text.substring(0, at), OptionalLong.of(Long.parseLong(number)));
      if (mark.text().equals(text)) {
        return mark;
      }
    }
    return new UnflushedMark(text, OptionalLong.empty());
  }

  private String text() {
    if (journal.isEmpty()) {
      return bootId;
    }
    String text = bootId + JOURNAL + journal.getAsLong();
    var crc = new CRC32C();
    crc.update(StandardCharsets.UTF_8.encode(text));
    return text + " " + Long.toHexString(crc.getValue());
  }

  /** Writes the mark into the folder. Durable on return. */
  public void write(Disk disk, String folder) {
    for (String name : NAMES) {
      try (DiskFile file = disk.open(folder + "/" + name)) {
        ByteBuffer text = StandardCharsets.UTF_8.encode(text());
        file.resize(text.remaining());
        file.write(0, text);
        file.flush();
      }
    }
    disk.flushFolder(folder);
  }

  /** Removes the mark. Durable on return. */
  public static void delete(Disk disk, String folder) {
    NAMES.forEach(name -> disk.delete(folder + "/" + name));
    disk.flushFolder(folder);
  }
}
