package io.dure.sim.node;

import io.dure.sim.EventCounts;
import io.dure.sim.SimNode;
import java.util.SortedMap;
import java.util.TreeMap;

/** The event counters of a run. */
final class RunCounts {
  /** The phases that only some runs have. */
  enum Scenario {
    LONG_PARTITIONS,
    PAGE_CACHES_LOST,
    BUDGETS_EXHAUSTED
  }

  final EventCounts<Scenario> scenarios = new EventCounts<>(Scenario.class);
  final EventCounts<DiskDamage> damages = new EventCounts<>(DiskDamage.class);
  final EventCounts<SimNode.DiskStall> stalls = new EventCounts<>(SimNode.DiskStall.class);
  long slowDisks;
  long fullDisks;
  long deadStreams;
  long committed;
  long acknowledged;
  long elections;
  long truncations;
  long kills;
  long shutdowns;
  long powerLosses;
  long failedFlushes;
  long failedReplicas;
  long freezes;
  long blockedLinks;
  long breaks;
  long topics;
  long reads;
  long deletions;
  long reassignments;
  long brokerStateChanges;
  long aclChanges;
  long restores;
  long compactions;
  long voterChanges;
  long damagedDisks;
  long damagedStops;
  long recoveries;
  long soleVoters;
  long metadataRecoveries;

  /** Returns the counters of each kind of fault, by name. */
  SortedMap<String, Long> faults() {
    SortedMap<String, Long> faults = new TreeMap<>();
    faults.put("nodes killed", kills);
    faults.put("power losses", powerLosses);
    faults.put("freezes", freezes);
    faults.put("controlled shutdowns", shutdowns);
    faults.put("streams broken", breaks);
    faults.put("streams that lose all packets", deadStreams);
    faults.put("links blocked", blockedLinks);
    faults.put("flushes failed", failedFlushes);
    faults.put("slow disks", slowDisks);
    faults.put("full disks", fullDisks);
    stalls.byName().forEach((kind, count) -> faults.put("disks stalled (" + kind + ")", count));
    damages.byName().forEach((kind, count) -> faults.put("disks damaged (" + kind + ")", count));
    return faults;
  }
}
