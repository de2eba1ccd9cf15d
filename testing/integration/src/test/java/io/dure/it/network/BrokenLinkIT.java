package io.dure.it.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.DureProcess;
import io.dure.test.BrokerLinks;
import io.dure.test.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a three-broker cluster in which two brokers cannot reach each other, but both can reach the
 * controller.
 */
@Timeout(420)
class BrokenLinkIT {
  @TempDir Path directory;

  @Test
  void brokenLinkIsReportedUntilItIsRestored() throws Exception {
    List<Integer> ports = FreePorts.next(3);
    List<BrokerFork> brokers = new ArrayList<>();
    try (var links = new BrokerLinks(ports)) {
      String founders =
          IntStream.rangeClosed(1, 3)
              .mapToObj(node -> node + "@" + links.address(node))
              .collect(Collectors.joining(","));
      for (int node = 1; node <= 3; node++) {
        List<String> own = List.of("--cluster", founders, "--advertise", links.address(node));
        brokers.add(BrokerFork.start(node, ports.get(node - 1), directory, own));
      }
      brokers.forEach(BrokerFork::awaitReady);
      int controller = controller(links.address(1));
      List<Integer> others =
          IntStream.rangeClosed(1, 3).filter(node -> node != controller).boxed().toList();
      int one = others.get(0);
      int two = others.get(1);
      // The commands query a broker at one end of the link, which queries the other end through the
      // controller.
      String bootstrap = links.address(one);
      assertThat(DureProcess.run(bootstrap, "", "status", "-o", "json").out())
          .contains("\"brokenLinks\":[]");

      links.hold(one, two);
      links.hold(two, one);
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertThat(DureProcess.run(bootstrap, "", "status").out())
                  .contains(
                      "brokers %d and %d have been unable to reach each other"
                          .formatted(one, two)));
      String doctor = DureProcess.run(bootstrap, "", "doctor", "--language", "en").out();
      assertThat(doctor)
          .contains(
              "Brokers %d, %d have been unable to reach each other".formatted(one, two),
              "firewall");

      links.mend();
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertThat(DureProcess.run(bootstrap, "", "status", "-o", "json").out())
                  .contains("\"brokenLinks\":[]"));
    } finally {
      for (BrokerFork broker : brokers) {
        broker.kill();
      }
    }
  }

  private static int controller(String bootstrap) throws Exception {
    try (Admin admin =
        Admin.create(Map.of("bootstrap.servers", bootstrap, "enable.metrics.push", false))) {
      return admin.describeMetadataQuorum().quorumInfo().get(20, TimeUnit.SECONDS).leaderId();
    }
  }
}
