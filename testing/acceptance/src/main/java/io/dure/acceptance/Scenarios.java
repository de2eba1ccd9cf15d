package io.dure.acceptance;

import io.dure.acceptance.applications.AbandonedIdsScenario;
import io.dure.acceptance.applications.RestartsScenario;
import io.dure.acceptance.applications.TimeoutsScenario;
import io.dure.acceptance.chain.ChainScenario;
import io.dure.acceptance.combined.CombinedScenario;
import io.dure.acceptance.connect.ConnectScenario;
import io.dure.acceptance.damage.DamageScenario;
import io.dure.acceptance.hundred.LargeGroupScenario;
import io.dure.acceptance.logs.LogsScenario;
import io.dure.acceptance.mirror.AclsScenario;
import io.dure.acceptance.mirror.TrapsScenario;
import io.dure.acceptance.mirror.VersionsScenario;
import io.dure.acceptance.queues.QueuesScenario;
import io.dure.acceptance.streams.DeploymentScenario;
import io.dure.acceptance.streams.MigrationScenario;
import io.dure.acceptance.streams.MirroredStreamsScenario;
import io.dure.acceptance.streams.RestoredStreamsScenario;
import io.dure.acceptance.streams.StreamsGroupScenario;
import io.dure.acceptance.streams.StreamsScenario;
import io.dure.acceptance.tools.ToolsScenario;
import io.dure.acceptance.upgrade.UpgradeScenario;
import java.util.Collections;
import java.util.List;

/** All scenarios, in the order in which {@code all} runs them. */
final class Scenarios {
  static final List<Scenario> ALL =
      List.of(
          new StreamsScenario(),
          new StreamsGroupScenario(1),
          new StreamsGroupScenario(3),
          new DeploymentScenario(),
          new MigrationScenario(),
          new RestoredStreamsScenario(),
          new ConnectScenario(),
          new RestartsScenario(),
          new TimeoutsScenario(),
          new AbandonedIdsScenario(),
          new ToolsScenario(),
          new ChainScenario(),
          new LargeGroupScenario(),
          new QueuesScenario(),
          new LogsScenario(),
          new MirroredStreamsScenario(),
          new TrapsScenario(),
          new VersionsScenario(),
          new AclsScenario(),
          new DamageScenario(),
          new UpgradeScenario(),
          new CombinedScenario());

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

  /**
   * Returns the scenarios that have one of the cases. Scenarios that have no cases at all interpret
   * {@code --only} themselves.
   *
   * @throws IllegalArgumentException if a case is unknown
   */
  static List<Scenario> withCases(List<Scenario> scenarios, List<String> only) {
    List<String> known = scenarios.stream().flatMap(it -> it.cases().stream()).distinct().toList();
    if (only.isEmpty() || known.isEmpty()) {
      return scenarios;
    }
    if (!known.containsAll(only)) {
      throw new IllegalArgumentException("unknown case in " + only + "; expected some of " + known);
    }
    return scenarios.stream().filter(it -> !Collections.disjoint(it.cases(), only)).toList();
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
