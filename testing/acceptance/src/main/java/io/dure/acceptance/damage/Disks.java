package io.dure.acceptance.damage;

import io.dure.acceptance.Brokers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/** The brokers' data directories, and a copy of each from an earlier round. Not thread-safe. */
final class Disks {
  /** On average, one in this many rounds that damage a directory also takes a new copy of it. */
  private static final int COPY_ONE_IN = 4;

  /** The number of trailing records that a killed broker may not have acknowledged yet. */
  private static final int MAX_UNACKNOWLEDGED = 20;

  /**
   * The effect of one damage.
   *
   * @param what the damage and the affected file or directory
   * @param lost the number of acknowledged records that each partition lost; omits partitions that
   *     lost none
   */
  record DamageResult(String what, Map<String, Long> lost) {}

  private final Brokers brokers;
  private final Path copies;

  /**
   * Creates the instance.
   *
   * @param copies the directory for the copies
   */
  Disks(Brokers brokers, Path copies) {
    this.brokers = brokers;
    this.copies = copies;
  }

  /** Damages the broker's data directory. The broker must be stopped. */
  DamageResult damage(int node, Damage damage, RandomGenerator random) throws IOException {
    var directory = new NodeDirectory(brokers.data(node));
    Map<String, Long> before = directory.records();
    Path older = copies.resolve("older-" + node);
    Path next = copies.resolve("older-" + node + ".next");
    if (!Files.exists(older)) {
      NodeDirectory.copy(directory.path(), older);
    }
    boolean keepsCopy = random.nextInt(COPY_ONE_IN) == 0;
    if (keepsCopy) {
      NodeDirectory.copy(directory.path(), next);
    }
    String what = damage.to(directory, older, random);
    if (keepsCopy) {
      NodeDirectory.delete(older);
      Files.move(next, older);
    }
    return new DamageResult(damage.option() + ": " + what, lost(before, directory));
  }

  private static Map<String, Long> lost(Map<String, Long> before, NodeDirectory directory)
      throws IOException {
    Map<String, Long> now = Files.exists(directory.path()) ? directory.records() : Map.of();
    var lost = new LinkedHashMap<String, Long>();
    before.forEach((partition, records) -> {
      long fewer = records - now.getOrDefault(partition, 0L);
      if (fewer > MAX_UNACKNOWLEDGED) {
        lost.put(partition, fewer);
      }
    });
    return lost;
  }
}
