package io.dure.acceptance;

import java.util.List;

/** A black-box test that runs third-party programs against Dure and checks their results. */
public interface Scenario {
  /** Returns the name used on the command line. */
  String name();

  /** Returns a one-line description. */
  String description();

  /** Returns the names of the parts that {@code --only} can select, if the scenario has cases. */
  default List<String> cases() {
    return List.of();
  }

  /**
   * Runs the scenario and records its checks in {@code context.checks()}. An exception counts as a
   * failed check.
   */
  void run(ScenarioContext context) throws Exception;
}
