package io.dure.it.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.client.DureAdmin;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.Jcmd;
import io.dure.it.fixture.RawConnection;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Order;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ClientStatus;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares the table of clients with the live heap, after fetches with 100,000 client IDs. */
@Timeout(600)
class ManyClientsIT {
  private static final int IDS = 100_000;
  private static final int PIPELINED = 100;

  @Test
  void tableStaysWithinItsBudgetAndLosesNoRequest(@TempDir Path directory) throws Exception {
    int port = FreePorts.next();
    var broker =
        BrokerFork.start(
            List.of("-Xmx256m"), "broker", port, directory, List.of("--console", "127.0.0.1:0"));
    try {
      broker.awaitReady();
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
        admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
      }
      fetch(port, 1_000, _ -> "warm-up");
      long accountedBefore = metric(broker, "used");
      long liveBefore = Jcmd.liveBytes(broker.pid());

      fetch(port, IDS, i -> "consumer-of-orders-" + i);

      long live = Jcmd.liveBytes(broker.pid()) - liveBefore;
      long accounted = metric(broker, "used") - accountedBefore;
      long limit = metric(broker, "limit");
      System.out.printf(
          "%d client IDs: live heap +%d KiB, accounted +%d KiB, budget %d KiB%n",
          IDS, live >> 10, accounted >> 10, limit >> 10);
      assertThat(accountedBefore + accounted).isBetween(limit * 7 / 8, limit);
      assertThat(live).isBetween(accounted / 2, accounted * 11 / 10);
      var all = new ListClients(Selection.ALL, Scope.ALL, Optional.empty(), false, Order.RECENT);
      ListClients.Response found =
          DureAdmin.of(Map.of("bootstrap.servers", broker.address()), 30_000).call(all);
      assertThat(found.clients().stream().reduce(ClientStatus::plus).orElseThrow().requestsByKind())
          .containsEntry("fetch", IDS + 1_000L);
    } finally {
      broker.kill();
    }
  }

  /** Each request gives its row a topic, and an error for the missing partition. */
  private static void fetch(int port, int count, IntFunction<String> clientId) throws IOException {
    var partitions = List.of(new FetchPartition(), new FetchPartition().setPartition(9));
    var request =
        new FetchRequestData()
            .setTopics(List.of(new FetchTopic().setTopic("orders").setPartitions(partitions)));
    try (var connection = new RawConnection(port)) {
      for (int first = 0; first < count; first += PIPELINED) {
        for (int i = first; i < first + PIPELINED; i++) {
          connection.setClientId(clientId.apply(i));
          connection.send(ApiKeys.FETCH, 11, request);
        }
        for (int i = 0; i < PIPELINED; i++) {
          connection.receive(ApiKeys.FETCH, 11);
        }
      }
    }
  }

  private static long metric(BrokerFork broker, String name) throws IOException {
    String prefix = "dure_memory_%s_bytes{share=\"clients\"} ".formatted(name);
    String line =
        broker.metrics().lines().filter(it -> it.startsWith(prefix)).findAny().orElseThrow();
    return (long) Double.parseDouble(line.substring(prefix.length()));
  }
}
