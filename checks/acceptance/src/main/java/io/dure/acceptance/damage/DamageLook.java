package io.dure.acceptance.damage;

import io.dure.acceptance.Look;
import io.dure.acceptance.Stage;

/**
 * One broker of three after the other is stopped and finds its disk damaged when it starts again,
 * or does not reach another one for a while, under load. It mends itself each time, and nothing
 * that was acknowledged is lost.
 */
public final class DamageLook implements Look {
  @Override
  public String name() {
    return "damage";
  }

  @Override
  public String about() {
    return "disks of one broker at a time are damaged, links cut (--rounds, --seed, --only)";
  }

  @Override
  public void run(Stage stage) throws Exception {
    new Rounds(stage).all();
  }
}
