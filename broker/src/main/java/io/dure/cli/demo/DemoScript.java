package io.dure.cli.demo;

import io.dure.cli.terminal.TerminalOutput;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;

/** Runs the steps of the demonstration in order. */
final class DemoScript {
  private final DemoBrokers demoBrokers;
  private final TerminalOutput terminalOutput;
  private final PromiseResults promiseResults;

  DemoScript(
      DemoBrokers demoBrokers, TerminalOutput terminalOutput, PromiseResults promiseResults) {
    this.demoBrokers = demoBrokers;
    this.terminalOutput = terminalOutput;
    this.promiseResults = promiseResults;
  }

  void tell() throws Exception {
    var ledger = new Ledger();
    long startedNs = System.nanoTime();
    try (Admin admin = demoBrokers.admin(demoBrokers.bootstrap());
        var pace = new MachineSpeed()) {
      var demoContext =
          new DemoContext(
              demoBrokers, admin, ledger, promiseResults, terminalOutput, pace, startedNs);
      if (PromiseResults.isPatient()) {
        demoContext.tell("CI is set: times are judged three times as patiently");
      }
      demoContext.tell("brokers of this story keep their data in " + demoBrokers.folder());
      var setupSteps = new SetupSteps(demoContext);
      setupSteps.oneAlone();
      setupSteps.threeBrokers();
      setupSteps.topicIsDealtOut();
      try (var load = new Load(demoBrokers.bootstrap(), DemoContext.TOPIC, ledger)) {
        setupSteps.produceAndConsume(load);
        setupSteps.readingSpreads();
        setupSteps.onlyLeadersServe();
        var failureSteps = new FailureSteps(demoContext, load);
        failureSteps.leaderKilled();
        failureSteps.followerFrozen();
        failureSteps.majorityLost();
        failureSteps.powerCut();
        demoContext.picture(Set.of());
        failureSteps.logsAreEqual();
      }
      var scalingSteps = new ScalingSteps(demoContext);
      scalingSteps.fourthBroker();
      scalingSteps.itLeaves();
      demoContext.tell("end of the story");
    }
  }
}
