package io.dure.acceptance.upgrade;

import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import io.dure.acceptance.chain.ExactlyOnceLoad;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Performs a rolling upgrade from the last release, a rolling downgrade and a second upgrade under
 * a transactional load. In each pass one broker is killed before and after it is replaced, so that
 * each release recovers the data of the other.
 */
public final class UpgradeScenario implements Scenario {
  /** Enough for 20 minutes; the load is stopped when the last broker has been replaced. */
  private static final int MAX_INPUTS = 600_000;

  private static final Duration TIMEOUT = Duration.ofSeconds(150);

  @Override
  public String name() {
    return "upgrade";
  }

  @Override
  public String description() {
    return "rolling upgrade from the last release under load, and rolling downgrade";
  }

  @Override
  public void run(ScenarioContext context) throws Exception {
    Checks checks = context.checks();
    Path released = Path.of(System.getenv("DURE_RELEASED"));
    Path current = Path.of(System.getenv("DURE_HOME"));
    if (!Files.isExecutable(released.resolve("dure"))) {
      throw new IllegalStateException("no released Dure found in " + released);
    }
    Brokers brokers = context.brokersOf(released);
    var load = new ExactlyOnceLoad(context, brokers, MAX_INPUTS);
    for (String protocol : List.of("classic", "consumer")) {
      load.processor(protocol, "tx-" + protocol, protocol);
      load.awaitFirstCommit(protocol, TIMEOUT);
    }
    checks.progress("upgrading all brokers");
    replaceAll(brokers, current, checks, 2);
    checks.progress("downgrading all brokers");
    replaceAll(brokers, released, checks, 3);
    checks.progress("upgrading all brokers again");
    replaceAll(brokers, current, checks, 1);
    checks.check(load.isSending(), "the load lasted until the end", "the load finished early");
    int inputs = load.stopSending();

    load.check(TIMEOUT);
    List<String> failed = load.output().stream().filter(line -> !line.endsWith(": runs")).toList();
    checks.check(failed.isEmpty(), "no client saw an error", failed.toString());
    checks.summary("%,d inputs, each seen downstream once; 9 brokers replaced", inputs);
  }

  /**
   * Restarts each broker in turn from the given installation.
   *
   * @param killed the broker that is killed instead of stopped, and again as soon as it is ready
   */
  private static void replaceAll(Brokers brokers, Path home, Checks checks, int killed)
      throws Exception {
    for (int node = 1; node <= brokers.count(); node++) {
      if (node == killed) {
        checks.progress("kill -9 of broker %d", node);
        brokers.kill(node);
        brokers.restart(node, home);
        brokers.kill(node);
      } else {
        checks.checkEqual(0, brokers.stop(node), "broker " + node + " shuts down cleanly");
      }
      brokers.restart(node, home);
      brokers.awaitInSync(TIMEOUT);
      checks.progress("broker %d is running from %s", node, home.getFileName());
    }
  }
}
