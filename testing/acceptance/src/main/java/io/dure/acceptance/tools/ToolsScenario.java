package io.dure.acceptance.tools;

import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;

/** Runs Kafka's command-line tools with their common options. */
public final class ToolsScenario implements Scenario {
  @Override
  public String name() {
    return "tools";
  }

  @Override
  public String description() {
    return "Kafka's command-line tools: runs each with its common options and checks the output";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    var runner = new ToolRunner(context, context.brokers());
    var topics = new TopicToolChecks(runner);
    var records = new RecordToolChecks(runner);
    var cluster = new ClusterToolChecks(runner);
    topics.topics();
    topics.configs();
    topics.clientMetrics();
    records.console();
    records.perfTests();
    records.offsets();
    new GroupToolChecks(runner).all();
    new ShareToolChecks(runner).all();
    new StreamsToolChecks(runner).all();
    cluster.cluster();
    cluster.elections();
    cluster.reassignment();
    cluster.transactions();
    records.files();
    context.checks().summary("all checks of %d tools", Tool.values().length);
  }
}
