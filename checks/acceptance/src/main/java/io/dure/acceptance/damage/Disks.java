package io.dure.acceptance.damage;

import io.dure.acceptance.Brokers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/** The brokers' data folders, and a copy of each from an earlier round. Used by one thread. */
final class Disks {
  /** A copy is made in one of so many rounds that damage the folder. */
  private static final int KEEPS_A_COPY = 4;

  /** So many of the last records may not have been promised yet when a broker is killed. */
  private static final int UNPROMISED = 20;

  /**
   * @param what happened to which file or folder
   * @param lost how many records each partition lacks that the broker had promised to keep; without
   *     those that lack none
   */
  record Harm(String what, Map<String, Long> lost) {}

  private final Brokers brokers;
  private final Path copies;

  /**
   * @param copies a folder for them
   */
  Disks(Brokers brokers, Path copies) {
    this.brokers = brokers;
    this.copies = copies;
  }

  /** The broker must not run. */
  Harm damage(int node, Damage damage, RandomGenerator random) throws IOException {
    var folder = new NodeFolder(brokers.data(node));
    Map<String, Long> before = folder.records();
    Path older = copies.resolve("older-" + node);
    Path next = copies.resolve("older-" + node + ".next");
    if (!Files.exists(older)) {
      NodeFolder.copy(folder.path(), older);
    }
    boolean keepsCopy = random.nextInt(KEEPS_A_COPY) == 0;
    if (keepsCopy) {
      NodeFolder.copy(folder.path(), next);
    }
    String what = damage.to(folder, older, random);
    if (keepsCopy) {
      NodeFolder.delete(older);
      Files.move(next, older);
    }
    return new Harm(damage.option() + ": " + what, lost(before, folder));
  }

  private static Map<String, Long> lost(Map<String, Long> before, NodeFolder folder)
      throws IOException {
    Map<String, Long> now = Files.exists(folder.path()) ? folder.records() : Map.of();
    var lost = new LinkedHashMap<String, Long>();
    before.forEach((partition, records) -> {
      long fewer = records - now.getOrDefault(partition, 0L);
      if (fewer > UNPROMISED) {
        lost.put(partition, fewer);
      }
    });
    return lost;
  }
}
