package io.dure.acceptance;

import io.dure.acceptance.chain.ChainScenario;
import io.dure.acceptance.connect.ConnectScenario;
import io.dure.acceptance.damage.DamageScenario;
import io.dure.acceptance.hundred.LargeGroupScenario;
import io.dure.acceptance.queues.QueuesScenario;
import io.dure.acceptance.streams.StreamsScenario;
import io.dure.acceptance.tools.ToolsScenario;
import io.dure.acceptance.upgrade.UpgradeScenario;
import java.util.List;

/** All scenarios, in the order in which {@code all} runs them. */
final class Scenarios {
  static final List<Scenario> ALL =
      List.of(
          new StreamsScenario(),
          new ConnectScenario(),
          new ToolsScenario(),
          new ChainScenario(),
          new LargeGroupScenario(),
          new QueuesScenario(),
          new DamageScenario(),
          new UpgradeScenario());

  private Scenarios() {}

  /**
   * Returns the scenarios with the given names.
   *
   * @throws IllegalArgumentException if a name is unknown
   */
  static List<Scenario> named(List<String> names) {
    if (names.equals(List.of("all"))) {
      return ALL;
    }
    return names.stream().map(Scenarios::named).toList();
  }

  private static Scenario named(String name) {
    return ALL.stream()
        .filter(scenario -> scenario.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown scenario "
                    + name
                    + "; expected one of "
                    + ALL.stream().map(Scenario::name).toList()));
  }
}
