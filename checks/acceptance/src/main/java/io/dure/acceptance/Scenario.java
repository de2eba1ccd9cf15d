package io.dure.acceptance;

/** A black-box test that runs third-party programs against Dure and checks their results. */
public interface Scenario {
  /** Returns the name used on the command line. */
  String name();

  /** Returns a one-line description. */
  String description();

  /**
   * Runs the scenario and records its checks in {@code stage.findings()}. An exception counts as a
   * failed check.
   */
  void run(ScenarioContext context) throws Exception;
}
