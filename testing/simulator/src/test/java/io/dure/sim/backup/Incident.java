package io.dure.sim.backup;

/** Something that happens to a backup during a run, and the operator's response. */
interface Incident {
  /** Schedules the incident within this time from now. It then proceeds during the faults. */
  void begin(long withinMs);

  /** Completes the incident after the faults, and checks its outcome. */
  void finish();

  /** Checks what remains of it when the points from before {@link #finish} have expired. */
  default void checkAfterExpiry() {}
}
