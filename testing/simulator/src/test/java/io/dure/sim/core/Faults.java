package io.dure.sim.core;

import io.dure.sim.SimNetwork.FaultRates;
import io.dure.sim.SimRng;

/**
 * The fault rates of a run. Each rate is the mean time between two faults of a kind, in
 * milliseconds; 0 disables the fault.
 *
 * @param electionMs the interval between spurious partition elections
 * @param maxFlushMs the maximum duration of a flush
 * @param stateWriteSlowdown the factor by which a write of the state file is sometimes slowed down
 * @param leaderCrashLoopMs the interval between leaders that write, crash, and restart just as
 *     their successors do the same
 * @param targetedFaultRate the probability, per thousand, that a node fails at a critical moment: a
 *     new leader crashes after a write, before a follower can join, or a node loses power just
 *     after it has responded to a fence or reset its log
 */
record Faults(
    FaultRates networkRates,
    int crashMs,
    int powerLossMs,
    int freezeMs,
    int partitionMs,
    int electionMs,
    int reconnectMs,
    int startMoveMs,
    int appendMs,
    int maxFlushMs,
    int stateWriteSlowdown,
    int leaderCrashLoopMs,
    int targetedFaultRate,
    int maxDownMs) {
  static Faults pick(SimRng rng) {
    return switch (rng.below(9)) {
      // a few faults of each kind
      case 0 ->
          new Faults(
              new FaultRates(20, 20, 50, 200),
              400,
              1500,
              500,
              400,
              500,
              500,
              700,
              8,
              10,
              1,
              0,
              0,
              300);
      // very frequent elections
      case 1 ->
          new Faults(
              new FaultRates(50, 50, 150, 60),
              150,
              700,
              600,
              300,
              12,
              300,
              1500,
              4,
              8,
              1,
              0,
              0,
              60);
      // power losses while most messages are dropped
      case 2 ->
          new Faults(
              new FaultRates(200, 100, 200, 100),
              120,
              150,
              400,
              150,
              40,
              100,
              0,
              6,
              30,
              1,
              0,
              0,
              80);
      // delayed and duplicated messages
      case 3 ->
          new Faults(
              new FaultRates(10, 300, 400, 500),
              200,
              800,
              300,
              600,
              60,
              400,
              500,
              5,
              10,
              1,
              0,
              0,
              150);
      // slow disks
      case 4 ->
          new Faults(
              new FaultRates(30, 30, 50, 50),
              150,
              200,
              700,
              500,
              50,
              400,
              900,
              3,
              150,
              1,
              0,
              0,
              100);
      // epochs that end before a record is written, or before a follower receives it
      case 5 ->
          new Faults(
              new FaultRates(20, 20, 50, 30),
              900,
              3000,
              600,
              400,
              90,
              0,
              2000,
              300,
              6,
              1,
              120,
              400,
              60);
      // slow state writes, and nodes that restart immediately
      case 6 ->
          new Faults(
              new FaultRates(250, 50, 80, 30), 30, 400, 0, 25, 60, 0, 2000, 3, 5, 20, 0, 100, 12);
      // log start offsets that advance while other nodes are down
      case 7 ->
          new Faults(
              new FaultRates(20, 20, 50, 50),
              350,
              2500,
              700,
              400,
              200,
              300,
              10,
              4,
              40,
              1,
              0,
              350,
              300);
      // very frequent crashes
      default ->
          new Faults(
              new FaultRates(40, 40, 100, 40),
              40,
              120,
              300,
              200,
              20,
              200,
              1000,
              5,
              10,
              1,
              0,
              0,
              30);
    };
  }
}
