package io.dure.it.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.codec.FieldWriter;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.RawConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests large numbers of members, groups and offsets on one broker, and prints the measured times.
 */
class GroupScaleIT {
  private static final int MEMBERS = 500;
  private static final int GROUPS = 10_000;
  private static final int OFFSETS_EACH = 10;
  private static final int MAX_IN_FLIGHT = 100;
  private static final byte[] SUBSCRIPTION =
      new FieldWriter().int16(0).int32(1).string("t").int32(-1).toArray();

  /** Much longer than the expected duration, because test machines are shared. */
  private static final long TIMEOUT_MS = 30_000;

  @Test
  void fiveHundredMembersJoinInOneRebalance(@TempDir Path directory) throws Exception {
    try (ClusterFork cluster = ClusterFork.start(1, directory)) {
      awaitCoordinator(cluster.port(1), directory, cluster);
      List<RawConnection> members = new ArrayList<>();
      for (int i = 0; i < MEMBERS; i++) {
        members.add(new RawConnection(cluster.port(1)));
      }
      long beganNs = System.nanoTime();
      for (RawConnection member : members) {
        member.send(ApiKeys.JOIN_GROUP, 3, join());
      }
      List<JoinGroupResponseData> joined = new ArrayList<>();
      for (RawConnection member : members) {
        joined.add(member.receive(ApiKeys.JOIN_GROUP, 3));
      }
      for (int i = 0; i < MEMBERS; i++) {
        members.get(i).send(ApiKeys.SYNC_GROUP, 2, sync(joined.get(i)));
      }
      int assigned = 0;
      for (RawConnection member : members) {
        SyncGroupResponseData synced = member.receive(ApiKeys.SYNC_GROUP, 2);
        assigned += synced.errorCode() == 0 && synced.assignment().length == 4 ? 1 : 0;
      }
      long ms = (System.nanoTime() - beganNs) / 1_000_000;
      System.out.printf("group of %d members stable after %d ms%n", MEMBERS, ms);
      for (RawConnection member : members) {
        member.close();
      }

      assertThat(joined).allMatch(j -> j.errorCode() == 0 && j.generationId() == 1);
      assertThat(assigned).isEqualTo(MEMBERS);
      assertThat(ms).isLessThan(TIMEOUT_MS);
    }
  }

  private static JoinGroupRequestData join() {
    var request =
        new JoinGroupRequestData()
            .setGroupId("large")
            .setMemberId("")
            .setProtocolType("consumer")
            .setSessionTimeoutMs(60_000)
            .setRebalanceTimeoutMs(60_000);
    request
        .protocols()
        .add(new JoinGroupRequestProtocol().setName("range").setMetadata(SUBSCRIPTION));
    return request;
  }

  private static SyncGroupRequestData sync(JoinGroupResponseData joined) {
    var request =
        new SyncGroupRequestData()
            .setGroupId("large")
            .setMemberId(joined.memberId())
            .setGenerationId(joined.generationId());
    joined
        .members()
        .forEach(m ->
            request
                .assignments()
                .add(
                    new SyncGroupRequestAssignment()
                        .setMemberId(m.memberId())
                        .setAssignment(new byte[4])));
    return request;
  }

  @Test
  @Tag("soak")
  void offsetsOfTenThousandGroupsAreLoadedQuicklyAfterCrash(@TempDir Path directory)
      throws Exception {
    try (ClusterFork cluster = ClusterFork.start(1, directory)) {
      awaitCoordinator(cluster.port(1), directory, cluster);
      long beganNs = System.nanoTime();
      commitAll(cluster.port(1));
      System.out.printf(
          "%d offsets committed in %d ms%n",
          GROUPS * OFFSETS_EACH, (System.nanoTime() - beganNs) / 1_000_000);

      cluster.broker(1).kill();
      beganNs = System.nanoTime();
      cluster.broker(1).restart();
      cluster.broker(1).awaitReady();
      long readyMs = (System.nanoTime() - beganNs) / 1_000_000;
      for (int group : IntStream.iterate(0, g -> g < GROUPS, g -> g + 97).toArray()) {
        awaitOffsets(cluster.port(1), "g" + group);
      }
      long ms = (System.nanoTime() - beganNs) / 1_000_000;
      System.out.printf("ready after %d ms, all offsets fetched after %d ms%n", readyMs, ms);

      assertThat(ms).isLessThan(TIMEOUT_MS);
    }
  }

  private static void commitAll(int port) throws IOException {
    try (var connection = new RawConnection(port)) {
      int answered = 0;
      for (int sent = 0; answered < GROUPS; ) {
        while (sent < GROUPS && sent - answered < MAX_IN_FLIGHT) {
          connection.send(ApiKeys.OFFSET_COMMIT, 8, commit("g" + sent));
          sent++;
        }
        OffsetCommitResponseData response = connection.receive(ApiKeys.OFFSET_COMMIT, 8);
        assertThat(response.topics().getFirst().partitions()).allMatch(p -> p.errorCode() == 0);
        answered++;
      }
    }
  }

  private static OffsetCommitRequestData commit(String group) {
    var topic = new OffsetCommitRequestTopic().setName("t");
    for (int i = 0; i < OFFSETS_EACH; i++) {
      topic
          .partitions()
          .add(new OffsetCommitRequestPartition().setPartitionIndex(i).setCommittedOffset(i));
    }
    return new OffsetCommitRequestData()
        .setGroupId(group)
        .setGenerationIdOrMemberEpoch(-1)
        .setMemberId("")
        .setTopics(List.of(topic));
  }

  private static void awaitOffsets(int port, String group) throws Exception {
    long untilNs = System.nanoTime() + TIMEOUT_MS * 1_000_000;
    while (System.nanoTime() < untilNs) {
      try (var connection = new RawConnection(port)) {
        var of = new OffsetFetchRequestGroup().setGroupId(group).setTopics(null);
        OffsetFetchResponseData response =
            connection.sendAndReceive(
                ApiKeys.OFFSET_FETCH, 8, new OffsetFetchRequestData().setGroups(List.of(of)));
        var told = response.groups().getFirst();
        if (told.errorCode() == 0) {
          assertThat(told.topics().getFirst().partitions()).hasSize(OFFSETS_EACH);
          return;
        }
      }
      Thread.sleep(5); // poll interval
    }
    throw new AssertionError("no committed offsets for group " + group);
  }

  /** Creates the topic, and waits until the group coordinator is available. */
  private static void awaitCoordinator(int port, Path directory, ClusterFork cluster)
      throws Exception {
    try (Admin admin =
        Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, cluster.bootstrap()))) {
      admin.createTopics(List.of(new NewTopic("t", OFFSETS_EACH, (short) 1))).all().get();
    }
    long untilNs = System.nanoTime() + TIMEOUT_MS * 1_000_000;
    while (System.nanoTime() < untilNs) {
      try (var connection = new RawConnection(port)) {
        connection.sendAndReceive(
            ApiKeys.FIND_COORDINATOR, 3, new FindCoordinatorRequestData().setKey("x"));
        OffsetCommitResponseData response =
            connection.sendAndReceive(ApiKeys.OFFSET_COMMIT, 8, commit("first"));
        if (response.topics().getFirst().partitions().getFirst().errorCode() == 0) {
          return;
        }
      }
      Thread.sleep(20); // poll interval
    }
    throw new AssertionError("no coordinator in " + directory);
  }
}
