package io.dure.runtime.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.dure.base.TopicId;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.model.ClientTotals;
import io.dure.rpc.ClientAdminRequest.ListClients;
import io.dure.rpc.ClientAdminRequest.Order;
import io.dure.rpc.ClientAdminRequest.Scope;
import io.dure.rpc.ClientAdminRequest.Selection;
import io.dure.rpc.ClientStatus;
import io.dure.rpc.ClientStatus.Count;
import io.dure.rpc.TopicProducer;
import io.dure.wire.ClientActivity;
import io.dure.wire.ClientActivity.Source;
import io.dure.wire.ClientSoftware;
import io.dure.wire.RequestKind;
import io.dure.wire.WireError;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientTableTest {
  private static final long WALL_MS = 1_000_000;
  private static final TopicId TOPIC = new TopicId(new UUID(7, 7));
  private static final ClusterImage IMAGE =
      ClusterImage.EMPTY.apply(List.of(new MetadataRecord.TopicCreated(TOPIC, "orders", false)), 1);

  private long nowMs;
  private final MemoryBudget budget = new MemoryBudget(200_000);
  private final ClientTable table = new ClientTable(budget, () -> nowMs);
  private final ClientQueries queries = new ClientQueries(table, () -> WALL_MS + nowMs);
  private final List<String> closed = new ArrayList<>();

  private static Source source(String user, String id) {
    return new Source("User:" + user, id, new ClientSoftware("kcat", "1"), "10.0.0.1", 7);
  }

  private ClientActivity connect(String user, String id) {
    return table.connect(source(user, id), () -> closed.add(id));
  }

  private ListClients.Response list(String user, Scope scope) {
    var query =
        new ListClients(
            Selection.ofUser("User:" + user), scope, Optional.empty(), true, Order.RECENT);
    return queries.list(query, _ -> true, IMAGE);
  }

  private List<String> ids(String user, Scope scope) {
    return list(user, scope).clients().stream().map(it -> it.key().clientId()).toList();
  }

  private ClientStatus only(String user) {
    assertThat(list(user, Scope.ALL).clients()).hasSize(1);
    return list(user, Scope.ALL).clients().getFirst();
  }

  @Test
  void steadyProducerHasItsRatesWhichDropToZeroWhenItIsIdle() {
    ClientActivity client = connect("ann", "app");
    for (nowMs = 0; nowMs < 45_000; nowMs += 100) {
      client.onRequest(RequestKind.PRODUCE, 300);
      client.onBatchCommitted(TOPIC, 5, 200);
    }
    assertThat(only("ann").receivedBytes()).isEqualTo(new Count(135_000, 3_000));
    assertThat(queries.producersOf(TOPIC))
        .containsExactly(
            new TopicProducer("app", "User:ann", "10.0.0.1", 2_250, 50, 2_000, 1_044_900, 0, ""));

    nowMs = 65_000;
    assertThat(only("ann").requests()).isEqualTo(new Count(450, 0));
    assertThat(queries.producersOf(TOPIC).getFirst().recordsPerSecond()).isZero();
  }

  @Test
  void connectionsOfOneClientShareARowThatIsActiveForTenMinutesAfterTheLast() {
    ClientActivity first = connect("ann", "app");
    connect("ann", "app").close();
    nowMs += 3_600_000;
    assertThat(ids("ann", Scope.ACTIVE)).containsExactly("app");
    assertThat(only("ann").connections()).isOne();
    assertThat(only("ann").newConnections().total()).isEqualTo(2);

    first.close();
    first.close();
    nowMs += ListClients.ACTIVE_MS - 1;
    assertThat(ids("ann", Scope.ACTIVE)).containsExactly("app");
    nowMs++;
    assertThat(ids("ann", Scope.ACTIVE)).isEmpty();
    assertThat(only("ann").connections()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void floodOfClientIdsStaysInTheBudgetAndEvictsOnlyItsOwnRows(boolean staysConnected) {
    ClientActivity past = connect("ann", "past");
    past.onRead(TOPIC, 1);
    past.close();
    connect("eve", "steady");
    for (int i = 0; i < 20_000; i++) {
      nowMs++;
      ClientActivity client = connect("eve", "flood-" + i);
      client.onRequest(RequestKind.FETCH, 10);
      client.onRead(TOPIC, 1);
      if (!staysConnected) {
        client.close();
      }
      assertThat(budget.usedBytes()).isLessThanOrEqualTo(budget.limitBytes());
    }
    connect("bob", "late");

    assertThat(only("ann").uses()).hasSize(1);
    assertThat(list("ann", Scope.ALL).completeSinceMs()).isEqualTo(WALL_MS);
    assertThat(only("bob").key().clientId()).isEqualTo("late");
    ListClients.Response flood = list("eve", Scope.ALL);
    assertThat(flood.completeSinceMs()).isGreaterThan(WALL_MS + 19_000);
    assertThat(ids("eve", Scope.ALL)).contains("steady", "");
    ClientStatus sum = flood.clients().stream().reduce(ClientStatus::plus).orElseThrow();
    assertThat(sum.requests().total()).isEqualTo(20_000);
    assertThat(sum.connections()).isEqualTo(staysConnected ? 20_001 : 1);
    assertThat(queries.disconnect(Selection.ofUser("User:eve"), "")).isEqualTo(sum.connections());
  }

  @Test
  void evictedConnectionIsFoundByItsIdAndGetsARowWhenThereIsRoom() {
    List<ClientActivity> all =
        IntStream.range(0, 500).mapToObj(i -> connect("eve", "c" + i)).toList();
    assertThat(ids("eve", Scope.ALL)).doesNotContain("c499");

    queries.disconnect(new Selection(Optional.empty(), Optional.of("c499"), Optional.empty()), "");
    assertThat(closed).containsExactly("c499");

    all.getFirst().close();
    nowMs += 60_000;
    all.getLast().onRequest(RequestKind.FETCH, 1);
    assertThat(ids("eve", Scope.ALL)).contains("c499");
  }

  @Test
  void failedLoginsCannotEvictTheRowsOfTheUserThatTheyName() {
    connect("ann", "past").close();
    for (int i = 0; i < 5_000; i++) {
      table.onFailedLogin(source("ann", "guess-" + i));
    }

    assertThat(ids("ann", Scope.ALL)).contains("past");
    assertThat(budget.usedBytes()).isLessThanOrEqualTo(budget.limitBytes());
    assertThat(queries.totalsByUser())
        .containsEntry("ann", new ClientTotals(0, 0, 0, 5_000, 5_000));
  }

  @Test
  void floodOfUsersStaysInTheBudgetAndKeepsTheTotals() {
    for (int i = 0; i < 5_000; i++) {
      connect("user-" + i, "app").onRequest(RequestKind.FETCH, 1);
    }

    assertThat(budget.usedBytes()).isLessThanOrEqualTo(budget.limitBytes());
    assertThat(queries.totalsByUser().values().stream().mapToLong(ClientTotals::requests).sum())
        .isEqualTo(5_000);
    assertThat(queries.connectionsBySoftware()).containsEntry("kcat 1", 5_000L);
  }

  @Test
  void labelsOfMetricsAreBounded() {
    var large = new ClientTable(MemoryBudget.unlimited(), () -> 0);
    for (int i = 0; i < 1_000; i++) {
      large.connect(new Source("User:" + i, "", new ClientSoftware("s", "" + i), "h", 1), () -> {});
    }
    var all = new ClientQueries(large, () -> 0);

    assertThat(all.totalsByUser()).hasSize(201);
    assertThat(all.connectionsBySoftware()).hasSize(201).containsEntry("", 800L);
  }

  @Test
  void clientWithCountlessGroupsIsBoundedAndReplacesItsIdleOnes() {
    connect("eve", "sibling").close();
    ClientActivity client = connect("eve", "app");
    nowMs = 5;
    IntStream.range(0, 10_000).forEach(i -> client.onGroupUsed("group-" + i));
    assertThat(budget.usedBytes()).isLessThan(budget.limitBytes() / 3);
    assertThat(ids("eve", Scope.ALL)).contains("sibling");
    assertThat(list("eve", Scope.ALL).completeSinceMs()).isEqualTo(WALL_MS + 5);

    nowMs += ListClients.ACTIVE_MS + 1;
    client.onRequest(RequestKind.GROUP, 1);
    client.onGroupUsed("new");
    assertThat(list("eve", Scope.ALL).clients().getFirst().uses())
        .map(it -> it.name())
        .containsExactly("new");
  }

  @Test
  void onlyRecentErrorsThatAreNotRoutineMakeAClientFailing() {
    ClientActivity client = connect("ann", "app");
    client.onBatchRejected(Optional.of(TOPIC), "orders", WireError.NOT_LEADER_OR_FOLLOWER);
    client.onError(WireError.REBALANCE_IN_PROGRESS, "Heartbeat", "");
    assertThat(ids("ann", Scope.FAILING)).isEmpty();
    assertThat(queries.producersOf(TOPIC)).isEmpty();

    client.onBatchRejected(Optional.of(TOPIC), "orders", WireError.MESSAGE_TOO_LARGE);
    client.onBatchRejected(Optional.of(TOPIC), "orders", WireError.MESSAGE_TOO_LARGE);
    assertThat(ids("ann", Scope.FAILING)).containsExactly("app");
    assertThat(only("ann").failures().getFirst().repeats()).isEqualTo(2);
    assertThat(queries.producersOf(TOPIC).getFirst().rejected()).isEqualTo(2);
    assertThat(table.rejectedBatches()).isEqualTo(3);

    nowMs += ClientStatus.Failure.QUIET_MS;
    assertThat(ids("ann", Scope.FAILING)).isEmpty();
    client.onBatchRejected(Optional.of(TOPIC), "orders", WireError.MESSAGE_TOO_LARGE);
    assertThat(only("ann").failures().getFirst().repeats()).isOne();
    assertThat(only("ann").failures().getFirst().count().total()).isEqualTo(3);
  }

  @Test
  void unknownTopicIsRoutineForSixMinutes() {
    ClientActivity client = connect("ann", "app");
    for (int minute = 0; minute <= 6; minute++) {
      assertThat(ids("ann", Scope.FAILING)).isEmpty();
      nowMs += 60_000;
      client.onError(WireError.UNKNOWN_TOPIC_OR_PARTITION, "Metadata", "");
    }
    assertThat(ids("ann", Scope.FAILING)).containsExactly("app");
  }

  private static void sendRequests(ClientActivity client, int count) {
    for (int i = 0; i < count; i++) {
      client.onRequest(RequestKind.PRODUCE, 1);
      client.onBatchCommitted(TOPIC, 1, 1);
      client.onRead(TOPIC, 1);
      client.onGroupUsed("group");
      client.onError(WireError.INVALID_RECORD, "Produce", "orders");
      client.onThrottled(1);
      client.onResponse(1);
    }
  }

  @Test
  void repeatedRequestsNeitherAllocateNorLock() {
    ClientActivity client = connect("ann", "app");
    sendRequests(client, 1_000);
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    long before = threads.getCurrentThreadAllocatedBytes();
    sendRequests(client, 10_000);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10_000);

    table.read(_ ->
        CompletableFuture.runAsync(() -> sendRequests(client, 1))
            .orTimeout(1, TimeUnit.MINUTES)
            .join());
    assertThat(only("ann").requests().total()).isEqualTo(11_001);
  }

  @Test
  void concurrentConnectionsLoseNoCount() {
    IntStream.range(0, 8).parallel().forEach(_ -> sendRequests(connect("ann", "app"), 5_000));

    assertThat(only("ann").requests().total()).isEqualTo(40_000);
    assertThat(queries.producersOf(TOPIC).getFirst().records()).isEqualTo(40_000);
  }

  @Test
  void rowsOfOneClientFromSeveralBrokersAreAdded() {
    sendRequests(connect("ann", "app"), 3);
    connect("ann", "second");
    List<ClientStatus> rows = list("ann", Scope.ALL).clients();

    List<ClientStatus> merged =
        ClientStatus.merge(List.of(rows, rows).stream().flatMap(List::stream));

    assertThat(merged).hasSize(2);
    assertThat(merged.getFirst().requestsByKind()).containsEntry("produce", 6L);
    assertThat(merged.getFirst().failures()).map(it -> it.repeats()).containsExactly(6L);
    assertThat(merged.getFirst().uses())
        .map(it -> it.kind() + " " + it.bytes().total())
        .containsExactly("WRITE 6", "READ 6", "GROUP 0");
    TopicProducer producer = queries.producersOf(TOPIC).getFirst();
    assertThat(TopicProducer.merge(List.of(producer, producer)))
        .map(TopicProducer::records)
        .containsExactly(6L);
  }
}
