package io.dure.it.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.RawConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.function.IntPredicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A streams group of two members that send raw heartbeats to a cluster of three brokers. */
@Timeout(120)
class StreamsGroupIT {
  private static final String GROUP = "app";
  private static final String REPARTITION = "app-words-repartition";
  private static final String CHANGELOG = "app-counts-changelog";
  private static final List<String> TASKS = List.of("0_0", "0_1", "1_0", "1_1");

  @Test
  void tasksAndTopologySurviveKillOfCoordinator(@TempDir Path directory) throws Exception {
    try (var cluster =
            ClusterFork.start(
                3,
                directory,
                "group.streams.initial.rebalance.delay.ms=0",
                "group.streams.num.standby.replicas=1");
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
      admin.createTopics(List.of(new NewTopic("lines", 2, (short) 3))).all().get();
      int coordinator = awaitCoordinator(cluster, 1, _ -> true);
      try (var a = new Member("a", cluster.port(coordinator));
          var b = new Member("b", cluster.port(coordinator))) {
        eventually().until(() -> a.heartbeat().active().equals(TASKS));
        assertInternalTopics(admin);

        eventually()
            .untilAsserted(() -> {
              Tasks ofB = b.heartbeat();
              Tasks ofA = a.heartbeat();
              assertThat(List.of(ofA, ofB))
                  .allMatch(it -> it.active().size() == 2 && it.standby().size() == 1);
              assertThat(describe(admin).groupState()).isEqualTo(GroupState.STABLE);
            });
        Tasks ofA = a.heartbeat();
        Tasks ofB = b.heartbeat();
        assertThat(TASKS).containsAll(ofA.active()).containsAll(ofB.active());
        assertThat(ofA.active())
            .doesNotContainAnyElementsOf(ofB.active())
            .containsAll(ofB.standby());
        assertThat(ofB.active()).containsAll(ofA.standby());
        StreamsGroupDescription before = describe(admin);

        cluster.broker(coordinator).kill();
        int successor = awaitCoordinator(cluster, coordinator % 3 + 1, it -> it != coordinator);
        a.reconnect(cluster.port(successor));
        b.reconnect(cluster.port(successor));

        StreamsGroupDescription after = describe(admin);
        assertThat(after.groupState()).isEqualTo(GroupState.STABLE);
        assertThat(after.members()).containsExactlyInAnyOrderElementsOf(before.members());
        assertThat(after.subtopologies())
            .containsExactlyInAnyOrderElementsOf(before.subtopologies());
        assertThat(a.heartbeat()).isEqualTo(ofA);
        assertThat(b.heartbeat()).isEqualTo(ofB);

        b.leave();
        eventually().until(() -> a.heartbeat().active().equals(TASKS));
        assertThat(a.heartbeat().standby()).isEmpty();
      }
    }
  }

  private static void assertInternalTopics(Admin admin) {
    var changelog = new ConfigResource(ConfigResource.Type.TOPIC, CHANGELOG);
    // The broker that the admin client asks may not know the topics yet.
    eventually()
        .ignoreExceptionsInstanceOf(ExecutionException.class)
        .untilAsserted(() -> {
          assertThat(
                  admin
                      .describeTopics(List.of(REPARTITION, CHANGELOG))
                      .allTopicNames()
                      .get()
                      .values())
              .allMatch(topic -> topic.partitions().size() == 2);
          Config config = admin.describeConfigs(List.of(changelog)).all().get().get(changelog);
          assertThat(config)
              .extracting(it -> it.get("cleanup.policy").value())
              .isEqualTo("compact");
        });
  }

  private static StreamsGroupDescription describe(Admin admin) throws Exception {
    return Objects.requireNonNull(
        admin.describeStreamsGroups(List.of(GROUP)).all().get().get(GROUP));
  }

  /** Asks a broker for the coordinator until it names an acceptable one. */
  private static int awaitCoordinator(ClusterFork cluster, int broker, IntPredicate acceptable)
      throws IOException {
    var find = new FindCoordinatorRequestData().setKey(GROUP);
    try (var connection = new RawConnection(cluster.port(broker))) {
      return eventually()
          .until(
              () ->
                  connection.<FindCoordinatorResponseData>sendAndReceive(
                      ApiKeys.FIND_COORDINATOR, 3, find),
              it -> it.errorCode() == Errors.NONE.code() && acceptable.test(it.nodeId()))
          .nodeId();
    }
  }

  private static ConditionFactory eventually() {
    return await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofMinutes(1));
  }

  /** A member's epoch and its sorted task IDs. */
  private record Tasks(int epoch, List<String> active, List<String> standby) {}

  /** The only stream thread of a process. It accepts every assignment at once. */
  private static final class Member implements AutoCloseable {
    private final String id;
    private RawConnection connection;
    private int epoch;
    private List<TaskIds> active = List.of();
    private List<TaskIds> standby = List.of();

    Member(String id, int port) throws IOException {
      this.id = id;
      this.connection = new RawConnection(port);
    }

    void reconnect(int port) throws IOException {
      connection.close();
      connection = new RawConnection(port);
    }

    Tasks heartbeat() {
      StreamsGroupHeartbeatRequestData request =
          request(epoch).setActiveTasks(active).setStandbyTasks(standby).setWarmupTasks(List.of());
      if (epoch == 0) {
        request.setProcessId("process-" + id).setRebalanceTimeoutMs(60_000).setTopology(topology());
      }
      StreamsGroupHeartbeatResponseData response = send(request);
      epoch = response.memberEpoch();
      if (response.activeTasks() != null) {
        active = owned(response.activeTasks());
        standby = owned(response.standbyTasks());
      }
      return new Tasks(epoch, names(active), names(standby));
    }

    void leave() {
      send(request(-1));
    }

    private StreamsGroupHeartbeatRequestData request(int memberEpoch) {
      return new StreamsGroupHeartbeatRequestData()
          .setGroupId(GROUP)
          .setMemberId(id)
          .setMemberEpoch(memberEpoch);
    }

    /** Repeats the request while the broker is becoming the coordinator. */
    private StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData request) {
      StreamsGroupHeartbeatResponseData response =
          eventually()
              .until(
                  () ->
                      connection.<StreamsGroupHeartbeatResponseData>sendAndReceive(
                          ApiKeys.STREAMS_GROUP_HEARTBEAT, 1, request),
                  it ->
                      !(Errors.forCode(it.errorCode()).exception() instanceof RetriableException));
      assertThat(Errors.forCode(response.errorCode()))
          .as(response.toString())
          .isEqualTo(Errors.NONE);
      return response;
    }

    /** Subtopology 0 repartitions the lines, and subtopology 1 counts them. */
    private static StreamsGroupHeartbeatRequestData.Topology topology() {
      var compact = new KeyValue().setKey("cleanup.policy").setValue("compact");
      return new StreamsGroupHeartbeatRequestData.Topology()
          .setSubtopologies(
              List.of(
                  new Subtopology()
                      .setSubtopologyId("0")
                      .setSourceTopics(List.of("lines"))
                      .setRepartitionSinkTopics(List.of(REPARTITION)),
                  new Subtopology()
                      .setSubtopologyId("1")
                      .setRepartitionSourceTopics(List.of(new TopicInfo().setName(REPARTITION)))
                      .setStateChangelogTopics(
                          List.of(
                              new TopicInfo()
                                  .setName(CHANGELOG)
                                  .setTopicConfigs(List.of(compact))))));
    }

    private static List<TaskIds> owned(List<StreamsGroupHeartbeatResponseData.TaskIds> assigned) {
      return assigned.stream()
          .map(it ->
              new TaskIds().setSubtopologyId(it.subtopologyId()).setPartitions(it.partitions()))
          .toList();
    }

    private static List<String> names(List<TaskIds> tasks) {
      return tasks.stream()
          .flatMap(it -> it.partitions().stream().map(p -> it.subtopologyId() + "_" + p))
          .sorted()
          .toList();
    }

    @Override
    public void close() throws IOException {
      connection.close();
    }
  }
}
