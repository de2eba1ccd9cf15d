package io.dure.sim.history;

import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.settings.SettingDraws;

/** The simulation of settings, uneven data and expiry. */
public final class HistorySimulation implements Simulation {
  @Override
  public String name() {
    return "history";
  }

  @Override
  public Stats run(long seed, Trace.Sink sink) {
    return new HistoryWorld(new Run(seed, sink)).run();
  }

  @Override
  public String summary(Stats stats) {
    Stats shown = Stats.NONE.plus(stats);
    shown.others().keySet().removeIf(SettingDraws::isCounter);
    return shown.toString();
  }
}
