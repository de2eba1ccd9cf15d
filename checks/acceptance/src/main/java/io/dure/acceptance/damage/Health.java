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

/** Whether all brokers run and all replicas are complete, as clients and the doctor see it. */
final class Health implements AutoCloseable {
  private static final Duration MENDED_WITHIN = Duration.ofSeconds(60);

  /** A broker that ends is started again after so long, as service managers do. */
  private static final long START_AGAIN_MS = 300;

  private final Brokers brokers;
  private final Admin admin;
  private String amiss = "";

  /** The last words of a broker that ended by itself since the last question. */
  private String ended = "";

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

  /** Helps with nothing but starting brokers that end; returns how many milliseconds it took. */
  long await() throws Exception {
    ended = "";
    return Await.until("all is complete again", MENDED_WITHIN, this::isWhole, () -> amiss + ended);
  }

  private boolean isWhole() throws Exception {
    for (int node = 1; node <= brokers.count(); node++) {
      if (!brokers.isAlive(node)) {
        ended = "\nbroker %d ended: %s".formatted(node, lastWords(node));
        Thread.sleep(START_AGAIN_MS);
        brokers.start(node);
        return false;
      }
      if (!brokers.isReady(node)) {
        amiss = "broker %d does not serve yet".formatted(node);
        return false;
      }
    }
    int there = admin.describeCluster().nodes().get().size();
    if (there < brokers.count()) {
      amiss = "%d brokers are there".formatted(there);
      return false;
    }
    long behind = Brokers.behind(admin);
    if (behind > 0) {
      amiss = "%d partitions lack a leader or a replica".formatted(behind);
      return false;
    }
    return isWellForTheDoctor();
  }

  private String lastWords(int node) throws IOException {
    List<String> lines = Files.readAllLines(brokers.log(node));
    return lines.isEmpty() ? "" : lines.getLast();
  }

  private boolean isWellForTheDoctor() throws IOException, InterruptedException {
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
    String said = new String(doctor.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (!doctor.waitFor(10, TimeUnit.SECONDS)) {
      doctor.destroyForcibly();
      said = "nothing";
    }
    amiss = "the doctor says " + said;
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
