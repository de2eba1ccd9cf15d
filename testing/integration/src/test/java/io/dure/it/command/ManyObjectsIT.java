package io.dure.it.command;

import static io.dure.it.fixture.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.client.DureAdmin;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.rpc.AdminRequest.RestoreTopic;
import io.dure.rpc.ClientAdminRequest.DisconnectClients;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Order;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ClientStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Counts the connections and requests of work on many objects, in the broker's client table. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ManyObjectsIT {
  private static final String COMMANDS = "dure-cli";
  private static final int TOPICS = 60;

  private ClusterFork cluster;
  private Admin admin;
  private DureAdmin observer;

  @BeforeAll
  void startOneBroker(@TempDir Path directory) {
    cluster = ClusterFork.start(1, directory);
    admin = cluster.admin();
    observer = client("observer");
  }

  @AfterAll
  void stopCluster() {
    admin.close();
    cluster.close();
  }

  @Test
  void purgeOfManyTopicsOpensFewConnections() throws Exception {
    List<String> names = create("tmp-", TOPICS);
    long before = total(COMMANDS, ClientStatus::newConnections);

    assertSuccess(dure("topic delete --regex tmp-.* --purge --yes"));

    assertThat(total(COMMANDS, ClientStatus::newConnections) - before).isBetween(1L, 8L);
    assertThat(admin.listTopics().names().get()).doesNotContainAnyElementsOf(names);
    assertThat(observer.call(new ListDeletedTopics(Optional.empty())).topics()).isEmpty();
  }

  @Test
  void purgeThatFailsSaysHowManyTopicsItErased() throws Exception {
    create("partly-", 2);
    cluster.create("kept", List.of(1), Map.of("deletion.protection", "true"));

    DureProcess.Result result = dure("topic delete partly-0 kept partly-1 --purge");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.errors()).contains("erased 1 of 3 topics");
    assertThat(admin.listTopics().names().get()).contains("kept", "partly-1");
  }

  @Test
  void resetsSendFewerRequestsThanTheyHaveTopics() throws Exception {
    String topics = String.join(",", create("wide-", TOPICS));
    for (String command :
        List.of(
            "group reset wide --create --to earliest --topic " + topics,
            "group reset wide --shift-by 1",
            "group reset wide --undo")) {
      long before = total(COMMANDS, ClientStatus::requests);

      assertThat(assertSuccess(dure(command)).out()).contains("wide-0-0", "wide-59-0");

      assertThat(total(COMMANDS, ClientStatus::requests) - before).isBetween(1L, (long) TOPICS);
    }
  }

  @Test
  void changeSucceedsAfterTheBrokerClosedTheSharedConnection() throws Exception {
    admin.deleteTopics(create("back-", 1)).all().get();
    DureAdmin client = client("idle");
    var list = new ListDeletedTopics(Optional.of("back-0"));
    var restore = new RestoreTopic(client.call(list).topics().getFirst().id(), "back-0");
    assertThat(observer.call(new DisconnectClients(withId("idle"))).connections()).isOne();

    client.call(restore);

    assertThat(client.call(list).topics()).isEmpty();
    assertThat(total("idle", ClientStatus::newConnections)).isEqualTo(2);
  }

  private List<String> create(String prefix, int count) throws Exception {
    List<String> names = IntStream.range(0, count).mapToObj(it -> prefix + it).toList();
    admin
        .createTopics(names.stream().map(it -> new NewTopic(it, 1, (short) 1)).toList())
        .all()
        .get();
    return names;
  }

  private DureProcess.Result dure(String command) throws Exception {
    return DureProcess.run(cluster.bootstrap(), "", command.split(" ", -1));
  }

  private DureAdmin client(String id) {
    return DureAdmin.of(Map.of("bootstrap.servers", cluster.bootstrap(), "client.id", id), 60_000);
  }

  private static Selection withId(String clientId) {
    return new Selection(Optional.empty(), Optional.of(clientId), Optional.empty());
  }

  private long total(String clientId, Function<ClientStatus, ClientStatus.Count> count)
      throws Exception {
    var query = new ListClients(withId(clientId), Scope.ALL, Optional.empty(), false, Order.RECENT);
    return observer.call(query).clients().stream()
        .map(count)
        .mapToLong(ClientStatus.Count::total)
        .sum();
  }
}
