package io.dure.acceptance.mirror;

import io.dure.acceptance.ScenarioContext;
import java.util.List;

/** A part of a scenario that uses its own topics and mirror, so that it can run alone. */
record Case(String name, Body body) {
  /** The steps and checks of a case. */
  interface Body {
    void run(Clusters clusters) throws Exception;
  }

  static List<String> names(List<Case> cases) {
    return cases.stream().map(Case::name).toList();
  }

  /** Returns the cases that {@code --only} selects. */
  static List<Case> selected(List<Case> all, ScenarioContext context) {
    List<String> only = context.randomOptions().only();
    return all.stream().filter(it -> only.isEmpty() || only.contains(it.name)).toList();
  }

  /** Runs the case. An exception is a failed check, and does not end the scenario. */
  void run(Clusters clusters) throws InterruptedException {
    clusters.checks().progress("case %s, Kafka %s", name, clusters.kafka().version());
    try {
      body.run(clusters);
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      clusters.checks().fail("the case " + name + " runs to completion", e);
    }
  }
}
