package io.dure.sim.node;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which faults and demands take part in the runs: all, if nobody looks at some alone. */
final class Switches {
  /** {@link DamagedDisks}. */
  static final boolean DAMAGED_DISKS = true;

  /**
   * What may happen to a disk there; {@code -Dsim.damages=EMPTY,OLDER} looks at some kinds alone.
   */
  static final Set<DiskDamage> DAMAGES = damages(System.getProperty("sim.damages", ""));

  private static Set<DiskDamage> damages(String names) {
    return names.isEmpty()
        ? EnumSet.allOf(DiskDamage.class)
        : Stream.of(names.split(","))
            .map(DiskDamage::valueOf)
            .collect(Collectors.toCollection(() -> EnumSet.noneOf(DiskDamage.class)));
  }

  /**
   * Whether records may rot where the next start does not look: before the recovery point. Nobody
   * can know of that until somebody reads them.
   */
  static final boolean UNSEEN_DAMAGES = true;

  /**
   * Whether a disk may be damaged at any time, not only while the others hold all that is
   * committed: with it goes one of just as many copies as a commit needs. Enough are left for every
   * election, as long as a damaged replica counts in none.
   */
  static final boolean DAMAGE_AT_ANY_TIME = true;

  /**
   * {@code -Dsim.recoveries=true}: a person recovers partitions and metadata in every run, after
   * hardly any other trouble.
   */
  static final boolean ALWAYS_RECOVER = Boolean.getBoolean("sim.recoveries");

  /** {@code -Dsim.memory=true}: {@link MemoryLosses} in every run with damaged disks. */
  static final boolean ALWAYS_IN_MEMORY = Boolean.getBoolean("sim.memory");

  /**
   * {@code -Dsim.rots=20}: so often a disk changes some bits while all is well, in every run. Each
   * time the damage has to be mended. Without it, that happens once in a third of the runs.
   */
  static final int ROTS = Integer.getInteger("sim.rots", 1);

  /** {@link LongCuts}. */
  static final boolean LONG_CUTS = true;

  /** {@link Ends}, and that no answer is smaller than one that was given before its question. */
  static final boolean ENDS_NEVER_GO_BACK = true;

  private Switches() {}
}
