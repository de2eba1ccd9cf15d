package io.dure.acceptance.damage;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;

/**
 * Checks that all brokers are running and all replicas are in sync, according to the admin client
 * and {@code dure doctor}.
 */
final class Health implements AutoCloseable {
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

  /** The delay before a broker that exited is restarted, as a service manager would do. */
  private static final long RESTART_DELAY_MS = 300;

  private final Brokers brokers;
  private final Admin admin;
  private String problem = "";

  /** The last log line of a broker that exited during the current wait. */
  private String lastExit = "";

  Health(Brokers brokers) {
    this.brokers = brokers;
    this.admin =
        Admin.create(
            Map.of(
                "bootstrap.servers",
                brokers.bootstrap(),
                "request.timeout.ms",
                3_000,
                "default.api.timeout.ms",
                6_000,
                "enable.metrics.push",
                false));
  }

  Admin admin() {
    return admin;
  }

  /**
   * Waits until the cluster is healthy, intervening only to restart brokers that exit. Returns the
   * elapsed time in milliseconds.
   */
  long await() throws Exception {
    lastExit = "";
    return Await.until(
        "the cluster is healthy", RECOVERY_TIMEOUT, this::checkHealth, () -> problem + lastExit);
  }

  private boolean checkHealth() throws Exception {
    for (int node = 1; node <= brokers.count(); node++) {
      if (!brokers.isAlive(node)) {
        lastExit = "\nbroker %d exited: %s".formatted(node, lastLogLine(node));
        Thread.sleep(RESTART_DELAY_MS);
        brokers.start(node);
        return false;
      }
      if (!brokers.isReady(node)) {
        problem = "broker %d is not ready yet".formatted(node);
        return false;
      }
    }
    int there = admin.describeCluster().nodes().get().size();
    if (there < brokers.count()) {
      problem = "%d brokers are online".formatted(there);
      return false;
    }
    long behind = Brokers.countUnhealthyPartitions(admin);
    if (behind > 0) {
      problem = "%d partitions are offline or under-replicated".formatted(behind);
      return false;
    }
    return runDoctor();
  }

  private String lastLogLine(int node) throws IOException {
    List<String> lines = Files.readAllLines(brokers.log(node));
    return lines.isEmpty() ? "" : lines.getLast();
  }

  private boolean runDoctor() throws IOException, InterruptedException {
    Process doctor =
        new ProcessBuilder(
                System.getenv("DURE_HOME") + "/dure",
                "doctor",
                "-b",
                brokers.bootstrap(),
                "-o",
                "json",
                "--timeout",
                "5000")
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String output = new String(doctor.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (!doctor.waitFor(10, TimeUnit.SECONDS)) {
      doctor.destroyForcibly();
      output = "nothing";
    }
    problem = "dure doctor reported " + output;
    return doctor.waitFor() == 0;
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }

  @Override
  public String toString() {
    return "health";
  }
}
