package io.dure.runtime.storage;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.recovery.RecoveryPointFiles;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Utilities for partition directories, which are named as in Kafka ({@code <topic>-<index>}) and
 * contain a {@code partition.metadata} file with the topic ID. Stateless.
 */
public final class PartitionDirectories {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionDirectories.class);

  /** The directory of the metadata log. */
  public static final String METADATA = "__cluster_metadata-0";

  private static final String MARK = "partition.metadata";

  /**
   * The suffix of directories that are pending deletion. Partition directory names end with a
   * number.
   */
  private static final String RETIRED = ".gone";

  private PartitionDirectories() {}

  public static String name(String topic, int index) {
    return topic + "-" + index;
  }

  /** A directory whose {@code partition.metadata} identifies the partition. */
  public record PartitionDirectory(String directory, PartitionId id) {}

  /**
   * Returns the directories of all partitions except the {@code known} ones. Directories without a
   * readable {@code partition.metadata} are omitted.
   */
  public static List<PartitionDirectory> listExcept(Set<String> known, Disk disk) {
    var found = new ArrayList<PartitionDirectory>();
    for (String directory : disk.list("")) {
      if (!known.contains(directory) && isPartitionName(directory)) {
        String index = directory.substring(directory.lastIndexOf('-') + 1);
        readableMark(disk, directory)
            .ifPresent(topic ->
                found.add(
                    new PartitionDirectory(
                        directory, new PartitionId(topic, Integer.parseInt(index)))));
      }
    }
    return found;
  }

  /**
   * Returns whether there is a partition other than the metadata log, including one that has been
   * set aside. Only the names decide, because a partition whose files are damaged may still hold
   * records.
   */
  public static boolean mayHoldRecords(Disk disk) {
    return !StrayDirectories.list(disk).isEmpty()
        || disk.list("").stream().anyMatch(StrayDirectories::isKept)
        || disk.list("").stream().anyMatch(name -> !name.equals(METADATA) && isPartitionName(name));
  }

  private static boolean isPartitionName(String directory) {
    int dash = directory.lastIndexOf('-');
    String index = directory.substring(dash + 1);
    return dash > 0
        && !index.isEmpty()
        && index.length() < 10
        && index.chars().allMatch(Character::isDigit);
  }

  private static Optional<TopicId> readableMark(Disk disk, String directory) {
    try {
      return readMark(disk, directory);
    } catch (DiskException e) {
      return Optional.empty(); // opening the partition will report the failure
    }
  }

  /**
   * Deletes the leftovers of a deleted topic with the same name from the directory, or sets them
   * aside if they contain records, and returns the ID of that topic. A directory without a readable
   * {@code partition.metadata} is attributed to the partition if the partition is known to have had
   * records. The remains of an interrupted first write are deleted without a warning.
   */
  public static Optional<TopicId> clearForTopic(
      Disk disk, String directory, TopicId topic, boolean heldRecords, long wallMs) {
    if (!disk.exists(directory)) {
      return Optional.empty();
    }
    Optional<TopicId> existing = readMark(disk, directory);
    if (existing.equals(Optional.of(topic))) {
      return Optional.empty();
    }
    if (existing.isEmpty() && heldRecords) {
      return Optional.empty(); // mark() rewrites the file
    }
    if (holdsRecords(disk, directory) && !isInterruptedFirstWrite(disk, directory)) {
      StrayDirectories.setAside(
          disk, directory, wallMs, "its partition.metadata does not contain the topic ID " + topic);
    } else {
      disk.delete(directory);
      disk.flushDirectory("");
    }
    return existing;
  }

  /**
   * Returns whether a power loss preceded the first flush of the directory, so that none of its
   * records was acknowledged: the topic ID never reached the disk, and there is no recovery point.
   */
  private static boolean isInterruptedFirstWrite(Disk disk, String directory) {
    String name = directory + "/" + MARK;
    return disk.exists(name)
        && text(disk, name).chars().allMatch(character -> character == 0)
        && disk.list(directory).stream()
            .noneMatch(file -> file.startsWith(RecoveryPointFiles.NAME));
  }

  private static boolean holdsRecords(Disk disk, String directory) {
    for (String name : disk.list(directory)) {
      if (name.endsWith(".log")) {
        try (DiskFile segment = disk.open(directory + "/" + name)) {
          if (segment.size() > 0) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /**
   * Returns the name of a partition's directory between {@link #renameForDeletion} and its
   * deletion.
   *
   * @param number unique among the directories of one partition that this process deletes
   */
  public static String retiredName(PartitionId partition, long number) {
    return partition.topic().value() + "." + partition.index() + "." + number + RETIRED;
  }

  /**
   * Renames a directory for deletion if it belongs to the topic. Deleting files individually under
   * the old name could leave a recovery point without its records after a power loss, and thus a
   * corrupt partition.
   *
   * <p>The rename is durable on return. The next replica of the partition may join an epoch without
   * flushing any directory, and must not find the old records after a power loss.
   */
  public static void renameForDeletion(Disk disk, String directory, TopicId topic, String retired) {
    if (readMark(disk, directory).filter(topic::equals).isPresent()) {
      disk.rename(directory, retired);
      disk.flushDirectory("");
    }
  }

  /** Returns the renamed directories left by an earlier process, which may now be deleted. */
  public static List<String> listRetired(Disk disk) {
    List<String> retired =
        disk.list("").stream().filter(directory -> directory.endsWith(RETIRED)).toList();
    if (!retired.isEmpty()) {
      disk.flushDirectory(""); // that process may have exited before the rename was durable
    }
    return retired;
  }

  static Optional<TopicId> readMark(Disk disk, String directory) {
    String name = directory + "/" + MARK;
    if (!disk.exists(name)) {
      return Optional.empty();
    }
    return text(disk, name)
        .lines()
        .filter(line -> line.startsWith("topic_id:"))
        .map(line -> line.substring("topic_id:".length()).trim())
        .findFirst()
        .flatMap(PartitionDirectories::parse);
  }

  private static String text(Disk disk, String name) {
    try (DiskFile file = disk.open(name)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), 1024));
      file.read(0, bytes);
      return new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
    }
  }

  private static Optional<TopicId> parse(String base64) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(base64));
      return bytes.remaining() == 16
          ? Optional.of(new TopicId(new UUID(bytes.getLong(), bytes.getLong())))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /**
   * Writes the topic ID to {@code partition.metadata}, unless the file already has exactly the
   * expected content. A file with the correct topic ID may be corrupt elsewhere.
   */
  public static void mark(Disk disk, String directory, TopicId topic) {
    String name = directory + "/" + MARK;
    if (disk.exists(name)) {
      if (text(disk, name).equals(markText(topic))) {
        return;
      }
      disk.delete(name);
    }
    if (holdsRecords(disk, directory)) {
      LOG.warn("{} is missing or corrupt; rewriting it", name);
    }
    writeMark(disk, directory, topic);
  }

  /** Writes {@code partition.metadata} to a directory that has none, without a flush. */
  static void writeMark(Disk disk, String directory, TopicId topic) {
    try (DiskFile file = disk.open(directory + "/" + MARK)) {
      file.write(0, ByteBuffer.wrap(markText(topic).getBytes(StandardCharsets.UTF_8)));
    }
  }

  private static String markText(TopicId topic) {
    return "version: 0\ntopic_id: " + topic;
  }

  /** Like {@link #makeMarkDurable}, for the first flush after {@link #writeMark}. */
  static void flushMark(Disk disk, String directory) {
    try (DiskFile file = disk.open(directory + "/" + MARK)) {
      file.flush();
    }
  }

  /**
   * Makes the content of {@code partition.metadata} durable; its directory entry becomes durable
   * when the directory is flushed. This call blocks. The content is rewritten because a flush in an
   * earlier process may have failed, in which case the page cache considers it clean and another
   * flush would succeed without writing it.
   */
  static void makeMarkDurable(Disk disk, String directory) {
    try (DiskFile file = disk.open(directory + "/" + MARK)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(0, bytes);
      file.write(0, bytes.flip());
      file.flush();
    }
  }
}
