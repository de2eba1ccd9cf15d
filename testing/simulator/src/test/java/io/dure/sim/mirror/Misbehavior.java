package io.dure.sim.mirror;

import io.dure.sim.SimRng;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;

/** The ways in which a source looks complete or unchanged although it is not. */
enum Misbehavior {
  /** A fetch that exceeds a quota gets a response without partitions (KIP-219). */
  QUOTAS,
  /** Topics change their cleanup policy and their retention. */
  POLICY_CHANGES,
  /** Compaction leaves no batch at the end of a log (KAFKA-17076). */
  END_GAPS,
  /** The mirror's user loses one permission at a time. */
  DENIALS,
  /** The source is restored from a snapshot, and uses its leader epochs again. */
  RESTORES,
  /** A transaction without records has the offsets of a group without members. */
  PENDING_OFFSETS,
  /** A group of the source commits later offsets on the read-only copy. */
  LOCAL_COMMITS,
  /** A topic is created again between two requests of the mirror. */
  RECREATIONS;

  /** Selects those of one run. {@code -Dsim.source=QUOTAS,RESTORES} overrides the choice. */
  static Set<Misbehavior> pick(SimRng rng) {
    Set<Misbehavior> picked = EnumSet.noneOf(Misbehavior.class);
    for (Misbehavior each : values()) {
      if (rng.below(5) < 2) {
        picked.add(each);
      }
    }
    String selected = System.getProperty("sim.source", "");
    if (!selected.isEmpty()) {
      picked.clear();
      Stream.of(selected.split(",")).map(Misbehavior::valueOf).forEach(picked::add);
    }
    return picked;
  }
}
