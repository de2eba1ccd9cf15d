package io.dure.sim.node;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the faults and checks of the runs. All are enabled unless a developer narrows them down.
 */
final class Switches {
  /** Enables {@link DiskDamageInjector}. */
  static final boolean DAMAGED_DISKS = true;

  /** The kinds of disk damage. {@code -Dsim.damages=EMPTY,OLDER} selects a subset. */
  static final Set<DiskDamage> DAMAGES = damages(System.getProperty("sim.damages", ""));

  private static Set<DiskDamage> damages(String names) {
    return names.isEmpty()
        ? EnumSet.allOf(DiskDamage.class)
        : Stream.of(names.split(","))
            .map(DiskDamage::valueOf)
            .collect(Collectors.toCollection(() -> EnumSet.noneOf(DiskDamage.class)));
  }

  /**
   * Whether records may be corrupted before the recovery point, where the next startup does not
   * check. Such corruption is detected only when the records are read.
   */
  static final boolean UNSEEN_DAMAGES = true;

  /**
   * Whether a disk may be damaged at any time, rather than only while the other nodes have all
   * committed records. This may destroy one replica of a bare commit quorum. Enough remain for
   * every election, provided that a damaged replica is excluded from elections.
   */
  static final boolean DAMAGE_AT_ANY_TIME = true;

  /**
   * {@code -Dsim.recoveries=true}: an operator recovers partitions and metadata in every run, after
   * very few other faults.
   */
  static final boolean ALWAYS_RECOVER = Boolean.getBoolean("sim.recoveries");

  /**
   * {@code -Dsim.memory=true}: enables {@link PageCacheLossScenario} in every run with damaged
   * disks.
   */
  static final boolean ALWAYS_IN_MEMORY = Boolean.getBoolean("sim.memory");

  /**
   * {@code -Dsim.rots=20}: the number of times that bits are flipped on a disk of the healthy
   * cluster, in every run. The damage must be repaired each time. By default this happens once, in
   * a third of the runs.
   */
  static final int BIT_ROT_ROUNDS = Integer.getInteger("sim.rots", 1);

  /** {@code -Dsim.stalls=true}: a disk of the healthy cluster stalls or is slow in every run. */
  static final boolean ALWAYS_STALL = Boolean.getBoolean("sim.stalls");

  /** Enables {@link LongPartitions}. */
  static final boolean LONG_PARTITIONS = true;

  /**
   * Enables {@link Ends} and the check that no returned end offset is below one returned before the
   * request.
   */
  static final boolean MONOTONIC_END_OFFSETS = true;

  private Switches() {}
}
