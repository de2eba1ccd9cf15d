package io.dure.acceptance.upgrade;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Findings;
import io.dure.acceptance.Look;
import io.dure.acceptance.Stage;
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
 * Brokers of the last release are replaced one by one by those of this one, then back again, and
 * once more, while processes consume and produce in transactions. One broker is killed when it has
 * just changed. Finally {@code dure.storage.version} is raised, and brokers restart on the
 * converted data, which the last release must reject.
 */
public final class UpgradeLook implements Look {
  /** Enough for 20 minutes; the load is stopped when the last broker has been replaced. */
  private static final int MAX_INPUTS = 600_000;

  private static final Duration AT_MOST = Duration.ofSeconds(150);

  @Override
  public String name() {
    return "upgrade";
  }

  @Override
  public String about() {
    return "brokers of the last release replaced one by one under load, and back again";
  }

  @Override
  public void run(Stage stage) throws Exception {
    Findings findings = stage.findings();
    Path released = Path.of(System.getenv("DURE_RELEASED"));
    Path current = Path.of(System.getenv("DURE_HOME"));
    if (!Files.isExecutable(released.resolve("dure"))) {
      throw new IllegalStateException("there is no released Dure in " + released);
    }
    Brokers brokers = stage.brokersOf(released);
    var load = new ExactlyOnceLoad(stage, brokers, MAX_INPUTS);
    for (String protocol : List.of("classic", "consumer")) {
      load.processor(protocol, "tx-" + protocol, protocol);
      load.awaitRuns(protocol, AT_MOST);
    }
    findings.progress("all brokers take the new release");
    replaceAll(brokers, current, findings, 2);
    findings.progress("all brokers go back");
    replaceAll(brokers, released, findings, 3);
    findings.progress("all brokers take the new release again");
    replaceAll(brokers, current, findings, 1);
    raiseStorageVersion(brokers, findings);
    restartConverted(brokers, released, current, findings);
    findings.claim(load.isSending(), "the load lasted until the end", "it ended before");
    int inputs = load.stopSending();

    load.check(AT_MOST);
    List<String> failed = load.said().stream().filter(line -> !line.endsWith(": runs")).toList();
    findings.claim(failed.isEmpty(), "no client saw an error", failed.toString());
    findings.summary("%,d inputs, each seen downstream once; 9 brokers replaced", inputs);
  }

  private static void raiseStorageVersion(Brokers brokers, Findings findings) throws Exception {
    findings.progress("dure.storage.version is raised");
    for (int node = 1; node <= brokers.count(); node++) {
      findings.claim(
          !isConverted(brokers, node),
          "broker " + node + " has not converted its data yet",
          "it has");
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
        AT_MOST,
        () -> IntStream.rangeClosed(1, brokers.count()).allMatch(n -> isConverted(brokers, n)));
  }

  private static boolean isConverted(Brokers brokers, int node) {
    return Files.exists(brokers.data(node).resolve("replica-states.copy"));
  }

  private static void restartConverted(
      Brokers brokers, Path released, Path current, Findings findings) throws Exception {
    brokers.kill(2);
    boolean rejected =
        !brokers.tryRestart(2, released)
            && Files.readString(brokers.log(2)).contains("is of format 2");
    brokers.kill(2);
    findings.claim(rejected, "the last release rejects converted data", "it did not");
    brokers.restart(2, current);
    brokers.awaitInStep(AT_MOST);
    findings.progress("broker 2 has restarted on converted data");
  }

  /**
   * @param killed this one is killed as soon as it serves, and started again
   */
  private static void replaceAll(Brokers brokers, Path home, Findings findings, int killed)
      throws Exception {
    for (int node = 1; node <= brokers.count(); node++) {
      findings.claimEqual(0, brokers.stop(node), "broker " + node + " ends orderly");
      brokers.restart(node, home);
      if (node == killed) {
        findings.progress("kill -9 of broker %d", node);
        brokers.kill(node);
        brokers.restart(node, home);
      }
      brokers.awaitInStep(AT_MOST);
      findings.progress("broker %d runs the program in %s", node, home.getFileName());
    }
  }
}
