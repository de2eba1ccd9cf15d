package io.dure.sim.sweep;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A scripted run of the cluster, after which faults are applied. See {@link HistoryRun}. */
record History(Workload workload, Ending ending) {
  /** How the processes of the victim and the sound broker end. */
  enum Ending {
    /** Both are killed right after the last acknowledgement. */
    KILLED,

    /** As {@link #KILLED}, and the victim reboots and loses all unflushed writes. */
    REBOOTED,

    /** Both are killed after some idle seconds. */
    IDLE,

    /** The sound broker is killed, and the victim is stopped with SIGTERM. */
    STOPPED,

    /** Both are restarted after some idle seconds, and killed right after joining new epochs. */
    REJOINED,

    /** The victim is killed with a batch that no other replica has, and the others replace it. */
    DIVERGED
  }

  static List<History> all() {
    var all = new ArrayList<History>();
    for (Workload workload : Workload.values()) {
      for (Ending ending : Ending.values()) {
        all.add(new History(workload, ending));
      }
    }
    return all;
  }

  String name() {
    return (workload + "-" + ending).toLowerCase(Locale.ROOT);
  }
}
