package io.dure.sim.core;

import io.dure.sim.SimNetwork.Weather;
import io.dure.sim.SimRng;

/**
 * The faults of a run. Rates are the average time between two faults of a kind, in ms; 0: never.
 *
 * @param electionMs between elections without a reason, for partitions
 * @param maxFlushMs the longest duration of a flush
 * @param slowerStates factor by which writing the file of states sometimes takes longer
 * @param hauntMs between leaders that write, crash, and return just when their successors do the
 *     same
 * @param ambush how many of a thousand nodes fail at the worst moment: a new leader crashes after a
 *     write, before a follower can join; a node loses power just after it has answered a fence or
 *     reset its log
 */
record Faults(
    Weather weather,
    int crashMs,
    int powerCutMs,
    int freezeMs,
    int cutMs,
    int electionMs,
    int reconnectMs,
    int startMoveMs,
    int appendMs,
    int maxFlushMs,
    int slowerStates,
    int hauntMs,
    int ambush,
    int maxDownMs) {
  static Faults pick(SimRng rng) {
    return switch (rng.below(9)) {
      // a few faults of each kind
      case 0 ->
          new Faults(
              new Weather(20, 20, 50, 200),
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
              new Weather(50, 50, 150, 60), 150, 700, 600, 300, 12, 300, 1500, 4, 8, 1, 0, 0, 60);
      // power cuts while most messages are lost
      case 2 ->
          new Faults(
              new Weather(200, 100, 200, 100), 120, 150, 400, 150, 40, 100, 0, 6, 30, 1, 0, 0, 80);
      // delayed and repeated messages
      case 3 ->
          new Faults(
              new Weather(10, 300, 400, 500),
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
              new Weather(30, 30, 50, 50), 150, 200, 700, 500, 50, 400, 900, 3, 150, 1, 0, 0, 100);
      // epochs that end before a record is written, or before a follower gets it
      case 5 ->
          new Faults(
              new Weather(20, 20, 50, 30),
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
      // states that are written late, and nodes that restart at once
      case 6 ->
          new Faults(
              new Weather(250, 50, 80, 30), 30, 400, 0, 25, 60, 0, 2000, 3, 5, 20, 0, 100, 12);
      // logs whose start advances while other nodes are down
      case 7 ->
          new Faults(
              new Weather(20, 20, 50, 50),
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
              new Weather(40, 40, 100, 40), 40, 120, 300, 200, 20, 200, 1000, 5, 10, 1, 0, 0, 30);
    };
  }
}
