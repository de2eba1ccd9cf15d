package io.dure.sim.cost;

import io.dure.broker.request.InternalTopics;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A script whose steps are measured on a cluster with a log of a given size. */
record Scenario(String name, int nodes, Content content, Consumer<SizedCluster> script) {
  static List<Scenario> all() {
    List<Scenario> all = new ArrayList<>();
    for (Content content : Content.values()) {
      all.add(new Scenario("reads", 1, content, RequestScenarios::reads));
      all.add(new Scenario("deletions", 1, content, RequestScenarios::deletions));
      all.add(new Scenario("retention", 1, content, TaskScenarios::retention));
      all.add(new Scenario("compaction", 1, content, TaskScenarios::compaction));
      all.add(new Scenario("scrub", 1, content, TaskScenarios::scrub));
      all.add(new Scenario("repair", 3, content, TaskScenarios::repair));
      all.add(new Scenario("restarts", 1, content, TaskScenarios::appendsAndRestarts));
      all.add(new Scenario("failover", 3, content, TaskScenarios::failover));
      all.add(new Scenario("catch-up", 3, content, TaskScenarios::catchUp));
      all.add(new Scenario("reset", 3, content, TaskScenarios::reset));
      all.add(new Scenario("cluster", 1, content, RequestScenarios::cluster));
      all.add(new Scenario("transactions", 1, content, CoordinatorScenarios::transactions));
      all.add(new Scenario("queues", 1, content, FeatureScenarios::queues));
      all.add(new Scenario("backup", 1, content, FeatureScenarios::backup));
      all.add(new Scenario("mirror", 1, content, FeatureScenarios::mirror));
    }
    all.add(new Scenario("registry", 1, Content.TRANSACTIONS, FeatureScenarios::registry));
    all.add(new Scenario("groups", 1, Content.TRANSACTIONS, CoordinatorScenarios::groups));
    for (String topic : List.of(InternalTopics.OFFSETS, InternalTopics.TRANSACTIONS)) {
      all.add(
          new Scenario(
              "loading " + topic,
              3,
              Content.TRANSACTIONS,
              it -> CoordinatorScenarios.loading(it, topic)));
    }
    all.add(new Scenario("metadata", 3, Content.TRANSACTIONS, CoordinatorScenarios::metadata));
    return all;
  }

  Steps run(Size size) {
    var site = new SizedCluster(size, nodes, new SimScheduler(), 1, new Steps());
    try {
      site.create(content);
      script.accept(site);
      return site.steps;
    } finally {
      site.store.close();
    }
  }

  /** Describes the costs that grow too much from one size to the other. */
  List<String> excess(Size small, Size large) {
    return run(large).excessOver(run(small), large, content != Content.LONG_TRANSACTION);
  }

  @Override
  public String toString() {
    return name + " " + content;
  }
}
