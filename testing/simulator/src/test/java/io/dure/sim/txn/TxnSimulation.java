package io.dure.sim.txn;

import io.dure.sim.Simulation;
import io.dure.sim.Trace;

/** Simulates transactions over several partitions. */
public final class TxnSimulation implements Simulation {
  @Override
  public String name() {
    return "transactions";
  }

  @Override
  public Stats run(long seed, Trace.Sink sink) {
    return new TxnWorld(seed, sink).run();
  }
}
