package io.dure.sim.node;

import io.dure.sim.SimNode.Timeouts;
import io.dure.sim.SimRng;

/**
 * The fault rates of a run. All components but the last are milliseconds of virtual time: the mean
 * interval between two faults of a kind (0 disables it), or the maximum duration of a fault.
 *
 * @param blackoutMs the interval between power losses of all nodes
 * @param churnMs the interval between topic creations and deletions
 * @param reassignMs the interval between reassignments
 */
record NodeFaults(
    int killMs,
    int powerLossMs,
    int blackoutMs,
    int freezeMs,
    int partitionMs,
    int breakMs,
    int pauseMs,
    int flushFailureMs,
    int churnMs,
    int reassignMs,
    int maxDownMs,
    int maxFaultMs,
    int maxFlushMs,
    Timeouts timeouts) {
  /** Production timeouts, for a run that injects its own faults. */
  static final NodeFaults NONE =
      new NodeFaults(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1_500, 2_000, 5, Timeouts.DEFAULT);

  static NodeFaults pick(SimRng rng) {
    return switch (rng.below(8)) {
      // A few faults of each kind, with production timeouts.
      case 0, 1 ->
          new NodeFaults(
              1500,
              2500,
              8000,
              2000,
              2000,
              800,
              500,
              6000,
              1200,
              rng.below(3) == 0 ? 0 : 600,
              1500,
              2000,
              5,
              Timeouts.DEFAULT);
      // Very frequent elections.
      case 2, 3 ->
          new NodeFaults(
              250,
              900,
              5000,
              500,
              400,
              200,
              200,
              4000,
              1500,
              rng.below(3) == 0 ? 0 : 750,
              150,
              500,
              5,
              Timeouts.SHORT);
      // Power losses of one node and of all nodes.
      case 4 ->
          new NodeFaults(
              900,
              300,
              900,
              1500,
              1000,
              500,
              600,
              3000,
              1000,
              rng.below(3) == 0 ? 0 : 500,
              200,
              400,
              30,
              Timeouts.SHORT);
      // Streams that break, stall, or work in one direction only.
      case 5 ->
          new NodeFaults(
              2000,
              3000,
              0,
              1500,
              200,
              40,
              60,
              9000,
              1500,
              rng.below(3) == 0 ? 0 : 750,
              400,
              700,
              5,
              Timeouts.SHORT);
      // Slow disks that fail.
      case 6 ->
          new NodeFaults(
              800,
              800,
              3000,
              1500,
              900,
              400,
              400,
              700,
              900,
              rng.below(3) == 0 ? 0 : 450,
              300,
              500,
              120,
              Timeouts.SHORT);
      // Kills with immediate restarts; frequent topic creation and deletion.
      default ->
          new NodeFaults(
              120,
              700,
              4000,
              1500,
              800,
              300,
              400,
              5000,
              250,
              rng.below(3) == 0 ? 0 : 200,
              40,
              300,
              10,
              Timeouts.SHORT);
    };
  }
}
