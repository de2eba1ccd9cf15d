package io.dure.cli.demo;

import org.apache.kafka.clients.admin.Admin;

/** Runs the demo steps in order. */
final class DemoScript {
  private final DemoBrokers demoBrokers;
  private final DemoOutput output;
  private final GuaranteeResults results;

  DemoScript(DemoBrokers demoBrokers, DemoOutput output, GuaranteeResults results) {
    this.demoBrokers = demoBrokers;
    this.output = output;
    this.results = results;
  }

  void run() throws Exception {
    var ledger = new Ledger();
    try (Admin admin = demoBrokers.admin(demoBrokers.bootstrap())) {
      var demoContext = new DemoContext(demoBrokers, admin, ledger, results, output);
      var setupSteps = new SetupSteps(demoContext);
      setupSteps.singleBroker();
      setupSteps.threeBrokers();
      setupSteps.createTopic();
      try (var load = new Load(demoBrokers.bootstrap(), DemoContext.TOPIC, ledger)) {
        try (var queueSteps = new QueueSteps(demoContext)) {
          queueSteps.start();
          setupSteps.produceAndConsume(load);
          setupSteps.readLoadIsSpread();
          setupSteps.onlyLeadersServe();
          queueSteps.finish();
        }
        var failureSteps = new FailureSteps(demoContext, load);
        failureSteps.leaderKilled();
        failureSteps.followerFrozen();
        failureSteps.majorityLost();
        failureSteps.allBrokersKilled();
        failureSteps.logsAreEqual();
      }
      var scalingSteps = new ScalingSteps(demoContext);
      scalingSteps.addFourthBroker();
      scalingSteps.decommissionFourthBroker();
      BackupSteps.run(demoContext);
      demoContext.log("the demo took " + output.elapsed());
    }
  }
}
