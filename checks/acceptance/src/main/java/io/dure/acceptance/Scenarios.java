package io.dure.acceptance;

import io.dure.acceptance.chain.ChainScenario;
import io.dure.acceptance.connect.ConnectScenario;
import io.dure.acceptance.damage.DamageScenario;
import io.dure.acceptance.hundred.LargeGroupScenario;
import io.dure.acceptance.mirror.TrapsScenario;
import io.dure.acceptance.mirror.VersionsScenario;
import io.dure.acceptance.queues.QueuesScenario;
import io.dure.acceptance.streams.MirroredStreamsScenario;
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
          new MirroredStreamsScenario(),
          new TrapsScenario(),
          new VersionsScenario(),
          new DamageScenario(),
          new UpgradeScenario());

  private Scenarios() {}

  /**
   * Returns the scenarios with the given names. A name also selects its parts, {@code NAME-PART}.
   *
   * @throws IllegalArgumentException if a name is unknown
   */
  static List<Scenario> named(List<String> names) {
    if (names.equals(List.of("all"))) {
      return ALL;
    }
    return names.stream().flatMap(name -> named(name).stream()).toList();
  }

  private static List<Scenario> named(String name) {
    List<Scenario> found =
        ALL.stream()
            .filter(it -> it.name().equals(name) || it.name().startsWith(name + "-"))
            .toList();
    if (found.isEmpty()) {
      throw new IllegalArgumentException(
          "unknown scenario "
              + name
              + "; expected one of "
              + ALL.stream().map(Scenario::name).toList());
    }
    return found;
  }
}
