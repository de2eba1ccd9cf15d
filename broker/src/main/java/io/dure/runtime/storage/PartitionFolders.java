package io.dure.runtime.storage;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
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
 * The folders of partitions, named as in Kafka: {@code <topic>-<index>}, with a file {@code
 * partition.metadata} that has the topic's id. Stateless.
 */
public final class PartitionFolders {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionFolders.class);

  /** The folder of the metadata log. */
  public static final String METADATA = "__cluster_metadata-0";

  private static final String MARK = "partition.metadata";

  /**
   * Ending of folders that are to be deleted. The names of partitions' folders end with a number.
   */
  private static final String RETIRED = ".gone";

  private PartitionFolders() {}

  public static String name(String topic, int index) {
    return topic + "-" + index;
  }

  /** A folder whose {@code partition.metadata} names the partition. */
  public record PartitionFolder(String folder, PartitionId id) {}

  /**
   * The folders of all partitions but the {@code known} ones. Folders without a readable {@code
   * partition.metadata} are left out.
   */
  public static List<PartitionFolder> allBut(Set<String> known, Disk disk) {
    var found = new ArrayList<PartitionFolder>();
    for (String folder : disk.list("")) {
      int dash = folder.lastIndexOf('-');
      String index = folder.substring(dash + 1);
      if (!known.contains(folder)
          && dash > 0
          && !index.isEmpty()
          && index.length() < 10
          && index.chars().allMatch(Character::isDigit)) {
        readableMark(disk, folder)
            .ifPresent(topic ->
                found.add(
                    new PartitionFolder(folder, new PartitionId(topic, Integer.parseInt(index)))));
      }
    }
    return found;
  }

  private static Optional<TopicId> readableMark(Disk disk, String folder) {
    try {
      return readMark(disk, folder);
    } catch (DiskException e) {
      return Optional.empty(); // opening the partition will report the failure
    }
  }

  /**
   * Deletes what a deleted topic of the same name left in the folder, or sets it aside if it holds
   * records, and returns the id of that topic. If the folder has no readable {@code
   * partition.metadata}, it belongs to the partition if the partition is known to have held
   * records.
   */
  public static Optional<TopicId> clearForTopic(
      Disk disk, String folder, TopicId topic, boolean heldRecords, long wallMs) {
    if (!disk.exists(folder)) {
      return Optional.empty();
    }
    Optional<TopicId> there = readMark(disk, folder);
    if (there.equals(Optional.of(topic))) {
      return Optional.empty();
    }
    if (there.isEmpty() && heldRecords) {
      return Optional.empty(); // mark() writes the file again
    }
    if (holdsRecords(disk, folder)) {
      StrayFolders.setAside(disk, folder, wallMs, "it does not say that it is of topic " + topic);
    } else {
      disk.delete(folder);
      disk.flushFolder("");
    }
    return there;
  }

  private static boolean holdsRecords(Disk disk, String folder) {
    for (String name : disk.list(folder)) {
      if (name.endsWith(".log")) {
        try (DiskFile segment = disk.open(folder + "/" + name)) {
          if (segment.size() > 0) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /**
   * The name of a partition's folder between {@link #renameForDeletion} and {@link #deleteRetired}.
   *
   * @param number different for each folder of one partition that this process deletes
   */
  public static String retiredName(PartitionId partition, long number) {
    return partition.topic().value() + "." + partition.index() + "." + number + RETIRED;
  }

  /**
   * Renames a folder that is to be deleted, if it belongs to the topic. Files deleted one by one
   * under the old name could leave, after a power cut, a recovery point without its records, and so
   * a damaged partition.
   */
  public static void renameForDeletion(Disk disk, String folder, TopicId topic, String retired) {
    if (readMark(disk, folder).filter(topic::equals).isPresent()) {
      disk.rename(folder, retired);
    }
  }

  /** Deletes a renamed folder, when the renaming is durable. */
  public static void deleteRetired(Disk disk, String retired) {
    if (disk.exists(retired)) {
      disk.flushFolder("");
      disk.delete(retired);
    }
  }

  /** Deletes the renamed folders that an earlier process has left. */
  public static void deleteAllRetired(Disk disk) {
    List<String> retired =
        disk.list("").stream().filter(folder -> folder.endsWith(RETIRED)).toList();
    if (!retired.isEmpty()) {
      disk.flushFolder(""); // that process may have ended before the renaming was durable
      retired.forEach(disk::delete);
    }
  }

  static Optional<TopicId> readMark(Disk disk, String folder) {
    String name = folder + "/" + MARK;
    if (!disk.exists(name)) {
      return Optional.empty();
    }
    return text(disk, name)
        .lines()
        .filter(line -> line.startsWith("topic_id:"))
        .map(line -> line.substring("topic_id:".length()).trim())
        .findFirst()
        .flatMap(PartitionFolders::parse);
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
   * Writes the topic's id to {@code partition.metadata}, unless the file is as this would write it.
   * A file that names the topic may be damaged elsewhere.
   */
  public static void mark(Disk disk, String folder, TopicId topic) {
    String name = folder + "/" + MARK;
    ByteBuffer id = ByteBuffer.allocate(16);
    id.putLong(topic.value().getMostSignificantBits());
    id.putLong(topic.value().getLeastSignificantBits());
    String text =
        "version: 0\ntopic_id: "
            + Base64.getUrlEncoder().withoutPadding().encodeToString(id.array());
    if (disk.exists(name)) {
      if (text(disk, name).equals(text)) {
        return;
      }
      disk.delete(name);
    }
    if (holdsRecords(disk, folder)) {
      LOG.warn("{} is missing or damaged, and is written anew", name);
    }
    try (DiskFile file = disk.open(name)) {
      file.write(0, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }
  }

  /**
   * Makes the content of {@code partition.metadata} durable; its name becomes durable with the
   * folder. Blocks. The content is written again, because a flush in an earlier process may have
   * failed: the page cache would then count it as clean, and another flush would succeed without
   * writing it.
   */
  public static void makeMarkDurable(Disk disk, String folder) {
    try (DiskFile file = disk.open(folder + "/" + MARK)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(0, bytes);
      file.write(0, bytes.flip());
      file.flush();
    }
  }
}
