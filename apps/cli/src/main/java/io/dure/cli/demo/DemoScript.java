package io.dure.cli.demo;

import io.dure.cli.terminal.TerminalOutput;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;

/** Runs the demo steps in order. */
final class DemoScript {
  private final DemoBrokers demoBrokers;
  private final TerminalOutput terminalOutput;
  private final GuaranteeResults promiseResults;

  DemoScript(
      DemoBrokers demoBrokers, TerminalOutput terminalOutput, GuaranteeResults promiseResults) {
    this.demoBrokers = demoBrokers;
    this.terminalOutput = terminalOutput;
    this.promiseResults = promiseResults;
  }

  void run() throws Exception {
    var ledger = new Ledger();
    long startedNs = System.nanoTime();
    try (Admin admin = demoBrokers.admin(demoBrokers.bootstrap());
        var pace = new MachineSpeed()) {
      var demoContext =
          new DemoContext(
              demoBrokers, admin, ledger, promiseResults, terminalOutput, pace, startedNs);
      if (GuaranteeResults.isCi()) {
        demoContext.log("CI is set: time limits are tripled");
      }
      demoContext.log("broker data is stored in " + demoBrokers.directory());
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
        demoContext.drawPartitions(Set.of());
        failureSteps.logsAreEqual();
      }
      var scalingSteps = new ScalingSteps(demoContext);
      scalingSteps.addFourthBroker();
      scalingSteps.decommissionFourthBroker();
      BackupSteps.run(demoContext);
      demoContext.log("demo finished");
    }
  }
}
