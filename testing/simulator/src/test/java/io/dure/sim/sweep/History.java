package io.dure.sim.sweep;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A scripted run of the cluster, after which faults are applied. See {@link HistoryRun}. */
record History(Workload workload, Ending ending) {
  /** The way in which the processes of the victim and the healthy broker exit. */
  enum Ending {
    /** Both are killed right after the last acknowledgment. */
    KILLED,

    /** As {@link #KILLED}, and the victim reboots and loses all unflushed writes. */
    REBOOTED,

    /** Both are killed after some idle seconds. */
    IDLE,

    /** The healthy broker is killed, and the victim is stopped with SIGTERM. */
    STOPPED,

    /** Both are restarted after some idle seconds, and killed right after joining new epochs. */
    REJOINED,

    /** The victim is killed with a batch that no other replica has, and the others replace it. */
    DIVERGED
  }

  /**
   * Returns every ending for the two ways to make a record durable, and some endings for the other
   * workloads.
   */
  static List<History> all() {
    return Stream.of(
            of(Workload.JOURNALED, Ending.values()),
            of(Workload.FLUSHED, Ending.values()),
            of(Workload.DIRECT, Ending.KILLED, Ending.REBOOTED, Ending.DIVERGED),
            of(Workload.PAIR, Ending.KILLED, Ending.REBOOTED, Ending.STOPPED, Ending.DIVERGED),
            of(Workload.REPLICATED, Ending.KILLED, Ending.REBOOTED, Ending.STOPPED),
            of(Workload.TRANSACTIONS, Ending.REBOOTED, Ending.STOPPED),
            of(Workload.COMPACTION, Ending.KILLED, Ending.STOPPED),
            of(Workload.TIERED, Ending.REBOOTED, Ending.STOPPED))
        .flatMap(histories -> histories)
        .toList();
  }

  private static Stream<History> of(Workload workload, Ending... endings) {
    return Arrays.stream(endings).map(ending -> new History(workload, ending));
  }

  String name() {
    return (workload + "-" + ending).toLowerCase(Locale.ROOT);
  }
}
