package io.dure.acceptance.upgrade;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Scenario;
import io.dure.acceptance.ScenarioContext;
import io.dure.acceptance.chain.ExactlyOnceLoad;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;

/**
 * Performs a rolling upgrade from the last release, a rolling downgrade and a second upgrade under
 * a transactional load. In each pass one broker is killed right after its restart. Finally {@code
 * dure.storage.version} is raised and a broker restarts on the converted data, which the last
 * release must reject.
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
    raiseStorageVersion(brokers, checks);
    restartConverted(brokers, released, current, checks);
    checks.check(load.isSending(), "the load lasted until the end", "the load finished early");
    int inputs = load.stopSending();

    load.check(TIMEOUT);
    List<String> failed = load.output().stream().filter(line -> !line.endsWith(": runs")).toList();
    checks.check(failed.isEmpty(), "no client saw an error", failed.toString());
    checks.summary("%,d inputs, each seen downstream once; 9 brokers replaced", inputs);
  }

  private static void raiseStorageVersion(Brokers brokers, Checks checks) throws Exception {
    checks.progress("raising dure.storage.version");
    for (int node = 1; node <= brokers.count(); node++) {
      checks.check(
          !isConverted(brokers, node),
          "broker " + node + " has not converted its data yet",
          "already converted");
    }
    var update = new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.UPGRADE);
    try (Admin admin = Clients.admin(brokers.bootstrap())) {
      admin
          .updateFeatures(Map.of("dure.storage.version", update), new UpdateFeaturesOptions())
          .all()
          .get();
    }
    Await.until(
        "all brokers have converted their data",
        TIMEOUT,
        () -> IntStream.rangeClosed(1, brokers.count()).allMatch(n -> isConverted(brokers, n)));
  }

  private static boolean isConverted(Brokers brokers, int node) {
    return Files.exists(brokers.data(node).resolve("replica-states.copy"));
  }

  private static void restartConverted(Brokers brokers, Path released, Path current, Checks checks)
      throws Exception {
    brokers.kill(2);
    boolean rejected =
        !brokers.tryRestart(2, released)
            && Files.readString(brokers.log(2)).contains("is of format 2");
    brokers.kill(2);
    checks.check(rejected, "the last release rejects converted data", "not rejected");
    brokers.restart(2, current);
    brokers.awaitInSync(TIMEOUT);
    checks.progress("broker 2 has restarted on converted data");
  }

  /**
   * Restarts each broker in turn from the given installation.
   *
   * @param killed the broker that is killed as soon as it is ready, and then restarted
   */
  private static void replaceAll(Brokers brokers, Path home, Checks checks, int killed)
      throws Exception {
    for (int node = 1; node <= brokers.count(); node++) {
      checks.checkEqual(0, brokers.stop(node), "broker " + node + " shuts down cleanly");
      brokers.restart(node, home);
      if (node == killed) {
        checks.progress("kill -9 of broker %d", node);
        brokers.kill(node);
        brokers.restart(node, home);
      }
      brokers.awaitInSync(TIMEOUT);
      checks.progress("broker %d is running from %s", node, home.getFileName());
    }
  }
}
