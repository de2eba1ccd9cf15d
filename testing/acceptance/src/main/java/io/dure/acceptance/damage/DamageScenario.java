package io.dure.acceptance.damage;

import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;

/**
 * Under load, repeatedly stops one of three brokers and damages its data, or temporarily
 * disconnects it from another broker. The broker must recover automatically, and no acknowledged
 * record may be lost.
 */
public final class DamageScenario implements Scenario {
  @Override
  public String name() {
    return "damage";
  }

  @Override
  public String description() {
    return "disk damage on one broker at a time, and network partitions (--rounds, --seed, --only)";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    new Rounds(context).all();
  }
}
