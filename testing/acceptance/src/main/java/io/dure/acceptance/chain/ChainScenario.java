package io.dure.acceptance.chain;

import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import java.time.Duration;
import java.util.List;

/**
 * Several processes consume, transform, produce and commit in one transaction. Two are frozen and
 * resume as zombies: one whose transactional ID was taken over, and one that was only removed from
 * the group. Another process is killed, and every broker is killed in turn.
 */
public final class ChainScenario implements Scenario {
  private static final int INPUTS = 20_000;

  /** How long a killed broker stays offline, so that the cluster has to operate without it. */
  private static final long OFFLINE_MS = 2_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(150);

  @Override
  public String name() {
    return "chain";
  }

  @Override
  public String description() {
    return "transactional consume-transform-produce with two zombies, a killed process and"
        + " killed brokers";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    new Run(context).all();
  }

  private static final class Run {
    private final Checks checks;
    private final Brokers brokers;
    private final ExactlyOnceLoad load;

    Run(ScenarioContext context) throws Exception {
      this.checks = context.checks();
      this.brokers = context.brokers();
      this.load = new ExactlyOnceLoad(context, brokers, INPUTS);
    }

    void all() throws Exception {
      Child a = processor("a", "tx-a");
      Child b = processor("b", "tx-b");
      load.awaitFirstCommit("a", TIMEOUT);
      load.awaitFirstCommit("b", TIMEOUT);

      checks.progress("freezing a; another process takes over its transactional ID");
      a.freeze();
      Child a2 = processor("a2", "tx-a");
      load.awaitFirstCommit("a2", TIMEOUT);
      killAndRestart(1);
      checks.progress("freezing b; another process joins the group");
      b.freeze();
      processor("c", "tx-c");
      load.awaitFirstCommit("c", TIMEOUT);
      killAndRestart(2);
      checks.progress("resuming both zombies");
      a.resume();
      b.resume();
      checks.progress("kill -9 of a2; another process takes over its transactional ID");
      a2.kill();
      processor("a3", "tx-a");
      load.awaitFirstCommit("a3", TIMEOUT);
      killAndRestart(3);

      load.check(TIMEOUT);
      List<String> ended = load.output().stream().filter(s -> s.contains(": ended ")).toList();
      checks.check(
          ended.stream().anyMatch(s -> s.startsWith("a: ")),
          "the zombie whose transactional ID was taken over is fenced",
          ended.toString());
      checks.summary("%,d inputs, each seen downstream once", INPUTS);
    }

    private Child processor(String name, String transactionalId) throws Exception {
      return load.processor(name, transactionalId, "classic");
    }

    private void killAndRestart(int node) throws Exception {
      checks.progress("kill -9 of broker %d", node);
      brokers.kill(node);
      Thread.sleep(OFFLINE_MS);
      brokers.restart(node);
      brokers.awaitInSync(TIMEOUT);
    }
  }
}
