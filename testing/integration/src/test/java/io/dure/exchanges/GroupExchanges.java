package io.dure.exchanges;

import static io.dure.exchanges.GroupRequests.TOPIC;
import static io.dure.exchanges.GroupRequests.delete;
import static io.dure.exchanges.GroupRequests.deleteGroups;
import static io.dure.exchanges.GroupRequests.describe;
import static io.dure.exchanges.GroupRequests.heartbeat;
import static io.dure.exchanges.GroupRequests.join;
import static io.dure.exchanges.GroupRequests.leave;
import static io.dure.exchanges.GroupRequests.sync;

import io.dure.it.fixture.RawConnection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Classic group protocol requests, in every version and every group state. */
final class GroupExchanges {
  private final Exchange exchange;
  private final GroupRequests requests;

  private GroupExchanges(Exchange exchange, GroupRequests requests) {
    this.exchange = exchange;
    this.requests = requests;
  }

  static void run(Exchange exchange) throws Exception {
    var all = new GroupExchanges(exchange, Coordinators.prepare(exchange));
    all.unknownMembers();
    all.joins();
    all.groupLifecycle();
    all.staticMembers();
    all.administration();
  }

  private void sendAndRecord(String what, ApiKeys api, int version, ApiMessage request) {
    exchange.sendAndRecord(what, api, version, request);
  }

  private void recordResponse(String what, ApiKeys api, int version, ApiMessage response) {
    exchange.recordResponse(what, api, version, response);
  }

  private void unknownMembers() {
    for (int v = 0; v <= 4; v++) {
      sendAndRecord("no such group", ApiKeys.HEARTBEAT, v, heartbeat("nobody", "m", 1));
      sendAndRecord("a simple group", ApiKeys.HEARTBEAT, v, heartbeat("simple2", "m", 1));
      sendAndRecord("empty group ID", ApiKeys.HEARTBEAT, v, heartbeat("", "m", 1));
      sendAndRecord("empty member", ApiKeys.HEARTBEAT, v, heartbeat("nobody", "", -1));
      if (v >= 3) {
        sendAndRecord(
            "with an instance ID",
            ApiKeys.HEARTBEAT,
            v,
            heartbeat("nobody", "m", 1).setGroupInstanceId("i"));
      }
    }
    for (int v = 0; v <= 5; v++) {
      sendAndRecord("no such group", ApiKeys.SYNC_GROUP, v, sync(v, "nobody", "m", 1));
      sendAndRecord("a simple group", ApiKeys.SYNC_GROUP, v, sync(v, "simple2", "m", 1));
      sendAndRecord("empty group ID", ApiKeys.SYNC_GROUP, v, sync(v, "", "m", 1));
      if (v >= 5) {
        sendAndRecord(
            "no protocol", ApiKeys.SYNC_GROUP, v, sync(v, "nobody", "m", 1).setProtocolName(null));
        sendAndRecord(
            "no protocol type",
            ApiKeys.SYNC_GROUP,
            v,
            sync(v, "nobody", "m", 1).setProtocolType(null));
      }
      sendAndRecord("no such group", ApiKeys.LEAVE_GROUP, v, leave(v, "nobody", "m"));
      sendAndRecord("a simple group", ApiKeys.LEAVE_GROUP, v, leave(v, "simple2", "m"));
      sendAndRecord("empty group ID", ApiKeys.LEAVE_GROUP, v, leave(v, "", "m"));
      if (v >= 3) {
        sendAndRecord("no members", ApiKeys.LEAVE_GROUP, v, leave(v, "simple2"));
        sendAndRecord("no members of an unknown group", ApiKeys.LEAVE_GROUP, v, leave(v, "nobody"));
        LeaveGroupRequestData named = leave(v, "simple2", "");
        named.members().getFirst().setGroupInstanceId("i");
        sendAndRecord("with an instance ID", ApiKeys.LEAVE_GROUP, v, named);
        named.setGroupId("nobody");
        sendAndRecord("instance ID of an unknown group", ApiKeys.LEAVE_GROUP, v, named);
      }
    }
  }

  private void joins() {
    for (int v = 0; v <= 9; v++) {
      String group = "joins" + v;
      exchange.resetIds();
      ApiKeys api = ApiKeys.JOIN_GROUP;
      sendAndRecord("session too short", api, v, join(group, "").setSessionTimeoutMs(5_999));
      sendAndRecord("session too long", api, v, join(group, "").setSessionTimeoutMs(1_800_001));
      sendAndRecord("empty group ID", api, v, join("", ""));
      sendAndRecord("unknown member of an unknown group", api, v, join(group, "m"));
      sendAndRecord("unknown member of a simple group", api, v, join("simple2", "m"));
      sendAndRecord(
          "no protocols",
          api,
          v,
          join(group, "")
              .setProtocols(new JoinGroupRequestData.JoinGroupRequestProtocolCollection()));
      sendAndRecord("no protocol type", api, v, join(group, "").setProtocolType(""));
      if (v >= 5) {
        sendAndRecord(
            "unknown member with instance", api, v, join(group, "m").setGroupInstanceId("i"));
        sendAndRecord("invalid instance", api, v, join(group, "m").setGroupInstanceId("a b"));
      }
      if (v >= 4) {
        JoinGroupResponseData told = exchange.send(api, v, join(group, ""));
        exchange.recordResponse("member ID required", api, v, told);
        sendAndRecord("state " + group, ApiKeys.DESCRIBE_GROUPS, 5, describe(group));
        sendAndRecord(
            "heartbeat as a pending member of " + group,
            ApiKeys.HEARTBEAT,
            3,
            heartbeat(group, told.memberId(), 0));
        sendAndRecord(
            "heartbeat with generation -1 as a pending member of " + group,
            ApiKeys.HEARTBEAT,
            3,
            heartbeat(group, told.memberId(), -1));
        sendAndRecord(
            "sync as a pending member of " + group,
            ApiKeys.SYNC_GROUP,
            3,
            sync(3, group, told.memberId(), 0));
        sendAndRecord(
            "commit as a pending member of " + group,
            ApiKeys.OFFSET_COMMIT,
            7,
            requests
                .commit(7, group, TOPIC, 0)
                .setMemberId(told.memberId())
                .setGenerationIdOrMemberEpoch(0));
        sendAndRecord(
            "delete with a pending member in " + group,
            ApiKeys.DELETE_GROUPS,
            2,
            deleteGroups(group));
        sendAndRecord(
            "leave as a pending member of " + group,
            ApiKeys.LEAVE_GROUP,
            3,
            leave(3, group, told.memberId()));
        sendAndRecord(
            "leave again as a pending member of " + group,
            ApiKeys.LEAVE_GROUP,
            3,
            leave(3, group, told.memberId()));
      }
    }
  }

  /** Joins on a separate connection because the response may be delayed. */
  private RawConnection joinAsync(int v, JoinGroupRequestData request) throws IOException {
    RawConnection connection = exchange.openConnection();
    connection.send(ApiKeys.JOIN_GROUP, v, request);
    return connection;
  }

  private String memberId(int v, String group, Optional<String> type) {
    if (v < 4) {
      return "";
    }
    JoinGroupRequestData request = join(group, "");
    type.ifPresent(request::setProtocolType);
    JoinGroupResponseData told = exchange.send(ApiKeys.JOIN_GROUP, v, request);
    return told.memberId();
  }

  private void groupLifecycle() throws Exception {
    for (int v = 0; v <= 9; v++) {
      String group = "life" + v;
      exchange.resetIds();
      RawConnection first =
          joinAsync(v, join(group, memberId(v, group, Optional.empty()), "range", "sticky"));
      JoinGroupResponseData joined = first.receive(ApiKeys.JOIN_GROUP, v);
      recordResponse("first member", ApiKeys.JOIN_GROUP, v, joined);
      String id = joined.memberId();
      if (shouldProbe(v)) {
        probeGroup(group, "assigning", id, joined.generationId());
      }

      SyncGroupRequestData sync = sync(v >= 7 ? 5 : 2, group, id, joined.generationId());
      sync.assignments()
          .add(
              new SyncGroupRequestAssignment()
                  .setMemberId(id)
                  .setAssignment("all".getBytes(StandardCharsets.UTF_8)));
      sendAndRecord("from the leader of " + group, ApiKeys.SYNC_GROUP, v >= 7 ? 5 : 2, sync);
      if (shouldProbe(v)) {
        probeGroup(group, "stable", id, joined.generationId());
      }
      sendAndRecord(
          "other protocols in " + group, ApiKeys.JOIN_GROUP, v, join(group, "", "unheard"));
      sendAndRecord(
          "other type in " + group,
          ApiKeys.JOIN_GROUP,
          v,
          join(group, "").setProtocolType("connect"));

      String secondId = memberId(v, group, Optional.empty());
      RawConnection second = joinAsync(v, join(group, secondId, "range", "sticky"));
      awaitState(group, "PreparingRebalance");
      if (shouldProbe(v)) {
        probeGroup(group, "rejoining", id, joined.generationId());
      }
      RawConnection again = joinAsync(v, join(group, id, "range", "sticky"));
      JoinGroupResponseData rejoined = again.receive(ApiKeys.JOIN_GROUP, v);
      recordResponse("rejoined " + group, ApiKeys.JOIN_GROUP, v, rejoined);
      JoinGroupResponseData follower = second.receive(ApiKeys.JOIN_GROUP, v);
      recordResponse("follower " + group, ApiKeys.JOIN_GROUP, v, follower);
      sendAndRecord(
          "follower rejoins with the same protocols " + group,
          ApiKeys.JOIN_GROUP,
          v,
          join(group, follower.memberId(), "range", "sticky"));
      sendAndRecord("old generation " + group, ApiKeys.HEARTBEAT, 0, heartbeat(group, id, 1));
      sendAndRecord(
          "leave both " + group,
          ApiKeys.LEAVE_GROUP,
          3,
          leave(3, group, follower.memberId(), id, "stranger"));
      if (shouldProbe(v)) {
        probeGroup(group, "empty", id, joined.generationId());
      }
      sendAndRecord(
          "old member of an empty group " + group, ApiKeys.JOIN_GROUP, v, join(group, id));
    }
    // Connect and Schema Registry use their own protocol types.
    String group = "workers";
    exchange.resetIds();
    String id = memberId(5, group, Optional.of("connect"));
    RawConnection worker = joinAsync(5, join(group, id, "sessioned").setProtocolType("connect"));
    JoinGroupResponseData joined = worker.receive(ApiKeys.JOIN_GROUP, 5);
    recordResponse("a worker", ApiKeys.JOIN_GROUP, 5, joined);
    sendAndRecord("from a worker", ApiKeys.SYNC_GROUP, 3, sync(3, group, id, 1));
    probeGroup(group, "stable", id, 1);
    sendAndRecord("worker group", ApiKeys.OFFSET_DELETE, 0, delete(group, TOPIC, 0));
    sendAndRecord("a consumer among workers", ApiKeys.JOIN_GROUP, 5, join(group, "", "sessioned"));
    sendAndRecord("a worker leaves", ApiKeys.LEAVE_GROUP, 2, leave(2, group, id));
    probeGroup(group, "empty", id, 1);
  }

  private void awaitState(String group, String state) {
    Exchange.until(
        group + " to be " + state,
        () ->
            exchange
                .<DescribeGroupsResponseData>send(ApiKeys.DESCRIBE_GROUPS, 0, describe(group))
                .groups()
                .getFirst()
                .groupState()
                .equals(state));
  }

  /**
   * Returns true for the JoinGroup versions that changed its behavior. Other versions are skipped
   * to save time.
   */
  private static boolean shouldProbe(int joinVersion) {
    return joinVersion == 3 || joinVersion == 5 || joinVersion == 9;
  }

  /** Sends requests that do not modify the group. Called in each group state. */
  private void probeGroup(String group, String state, String id, int generation) {
    String in = state + " " + group;
    sendAndRecord("valid " + in, ApiKeys.HEARTBEAT, 3, heartbeat(group, id, generation));
    sendAndRecord(
        "generation too high " + in, ApiKeys.HEARTBEAT, 3, heartbeat(group, id, generation + 1));
    sendAndRecord(
        "unknown member " + in, ApiKeys.HEARTBEAT, 3, heartbeat(group, "stranger", generation));
    sendAndRecord(
        "unknown instance " + in,
        ApiKeys.HEARTBEAT,
        3,
        heartbeat(group, id, generation).setGroupInstanceId("i"));
    sendAndRecord(
        "generation too high " + in, ApiKeys.SYNC_GROUP, 5, sync(5, group, id, generation + 1));
    sendAndRecord(
        "unknown member " + in, ApiKeys.SYNC_GROUP, 5, sync(5, group, "stranger", generation));
    sendAndRecord(
        "other protocol " + in,
        ApiKeys.SYNC_GROUP,
        5,
        sync(5, group, id, generation).setProtocolName("unheard"));
    sendAndRecord(
        "other type " + in,
        ApiKeys.SYNC_GROUP,
        5,
        sync(5, group, id, generation).setProtocolType("unheard"));
    for (int v : new int[] {2, 6, 8, 9, 10}) {
      sendAndRecord(
          "valid " + in,
          ApiKeys.OFFSET_COMMIT,
          v,
          requests
              .commit(v, group, TOPIC, 0)
              .setMemberId(id)
              .setGenerationIdOrMemberEpoch(generation));
      sendAndRecord(
          "generation too high " + in,
          ApiKeys.OFFSET_COMMIT,
          v,
          requests
              .commit(v, group, TOPIC, 0)
              .setMemberId(id)
              .setGenerationIdOrMemberEpoch(generation + 1));
      sendAndRecord(
          "unknown member " + in,
          ApiKeys.OFFSET_COMMIT,
          v,
          requests
              .commit(v, group, TOPIC, 0)
              .setMemberId("stranger")
              .setGenerationIdOrMemberEpoch(generation));
      sendAndRecord(
          "no member " + in, ApiKeys.OFFSET_COMMIT, v, requests.commit(v, group, TOPIC, 0));
      sendAndRecord(
          "no generation " + in,
          ApiKeys.OFFSET_COMMIT,
          v,
          requests.commit(v, group, TOPIC, 0).setMemberId(id));
    }
    sendAndRecord("in " + in, ApiKeys.OFFSET_FETCH, 9, requests.fetch(9, group, TOPIC, 0));
    for (int v = 0; v <= 6; v++) {
      sendAndRecord(in, ApiKeys.DESCRIBE_GROUPS, v, describe(group));
    }
    for (int v = 0; v <= 5; v++) {
      ListGroupsResponseData listed =
          exchange.send(ApiKeys.LIST_GROUPS, v, new ListGroupsRequestData());
      listed.groups().removeIf(g -> !g.groupId().equals(group));
      recordResponse(in, ApiKeys.LIST_GROUPS, v, listed);
    }
    if (!state.equals("empty")) {
      for (int v = 0; v <= 3; v++) {
        sendAndRecord(in, ApiKeys.DELETE_GROUPS, v, deleteGroups(group));
      }
    }
    sendAndRecord(in, ApiKeys.OFFSET_DELETE, 0, delete(group, TOPIC, 1));
    sendAndRecord("unknown member " + in, ApiKeys.LEAVE_GROUP, 1, leave(1, group, "stranger"));
    sendAndRecord("unknown member " + in, ApiKeys.LEAVE_GROUP, 5, leave(5, group, "stranger"));
    sendAndRecord("unknown member " + in, ApiKeys.JOIN_GROUP, 5, join(group, "stranger"));
    sendAndRecord(
        "unknown member, other protocols " + in,
        ApiKeys.JOIN_GROUP,
        5,
        join(group, "stranger", "unheard"));
    sendAndRecord(
        "session too short " + in, ApiKeys.JOIN_GROUP, 5, join(group, id).setSessionTimeoutMs(1));
  }

  private void staticMembers() throws Exception {
    for (int v = 5; v <= 9; v++) {
      String group = "static" + v;
      exchange.resetIds();
      JoinGroupResponseData joined =
          joinAsync(v, join(group, "").setGroupInstanceId("i")).receive(ApiKeys.JOIN_GROUP, v);
      recordResponse("a static member", ApiKeys.JOIN_GROUP, v, joined);
      String id = joined.memberId();
      SyncGroupRequestData sync =
          sync(v >= 7 ? 5 : 3, group, id, joined.generationId()).setGroupInstanceId("i");
      sync.assignments()
          .add(
              new SyncGroupRequestAssignment()
                  .setMemberId(id)
                  .setAssignment("all".getBytes(StandardCharsets.UTF_8)));
      sendAndRecord("from a static member " + v, ApiKeys.SYNC_GROUP, v >= 7 ? 5 : 3, sync);
      sendAndRecord("one static member " + v, ApiKeys.DESCRIBE_GROUPS, 5, describe(group));
      sendAndRecord(
          "without an instance ID " + v,
          ApiKeys.HEARTBEAT,
          3,
          heartbeat(group, id, joined.generationId()));
      JoinGroupResponseData again =
          exchange.send(ApiKeys.JOIN_GROUP, v, join(group, "").setGroupInstanceId("i"));
      exchange.recordResponse("static member restarts", ApiKeys.JOIN_GROUP, v, again);
      sendAndRecord("after restart " + v, ApiKeys.DESCRIBE_GROUPS, 5, describe(group));
      int generation = again.generationId();
      sendAndRecord(
          "fenced " + v,
          ApiKeys.HEARTBEAT,
          3,
          heartbeat(group, id, generation).setGroupInstanceId("i"));
      sendAndRecord(
          "fenced, without an instance ID " + v,
          ApiKeys.HEARTBEAT,
          3,
          heartbeat(group, id, generation));
      sendAndRecord(
          "fenced " + v,
          ApiKeys.SYNC_GROUP,
          3,
          sync(3, group, id, generation).setGroupInstanceId("i"));
      sendAndRecord(
          "fenced " + v,
          ApiKeys.OFFSET_COMMIT,
          7,
          requests
              .commit(7, group, TOPIC, 0)
              .setMemberId(id)
              .setGenerationIdOrMemberEpoch(generation)
              .setGroupInstanceId("i"));
      sendAndRecord("fenced " + v, ApiKeys.JOIN_GROUP, v, join(group, id).setGroupInstanceId("i"));
      LeaveGroupRequestData fenced = leave(4, group, id);
      fenced.members().getFirst().setGroupInstanceId("i");
      sendAndRecord("fenced " + v, ApiKeys.LEAVE_GROUP, 4, fenced);
      sendAndRecord(
          "valid " + v,
          ApiKeys.SYNC_GROUP,
          3,
          sync(3, group, again.memberId(), generation).setGroupInstanceId("i"));
      sendAndRecord(
          "with only an instance ID " + v,
          ApiKeys.OFFSET_COMMIT,
          7,
          requests.commit(7, group, TOPIC, 0).setGroupInstanceId("i"));
      LeaveGroupRequestData byName = leave(4, group, "");
      byName.members().getFirst().setGroupInstanceId("i");
      byName.members().add(new MemberIdentity().setGroupInstanceId("other").setMemberId(""));
      byName.members().add(new MemberIdentity().setMemberId("other"));
      sendAndRecord("by instance ID " + v, ApiKeys.LEAVE_GROUP, 4, byName);
      sendAndRecord("left " + v, ApiKeys.DESCRIBE_GROUPS, 5, describe(group));
    }
  }

  private void administration() {
    for (int v = 0; v <= 6; v++) {
      sendAndRecord("unknown and empty", ApiKeys.DESCRIBE_GROUPS, v, describe("nobody", ""));
      if (v >= 3) {
        sendAndRecord(
            "operations",
            ApiKeys.DESCRIBE_GROUPS,
            v,
            new DescribeGroupsRequestData()
                .setGroups(List.of("simple2", "nobody"))
                .setIncludeAuthorizedOperations(true));
      }
    }
    for (String state : List.of("Empty", "empty", "Stable", "Dead", "unheard")) {
      list("state " + state, 4, new ListGroupsRequestData().setStatesFilter(List.of(state)));
    }
    for (String type : List.of("classic", "Classic", "consumer", "unheard")) {
      list("type " + type, 5, new ListGroupsRequestData().setTypesFilter(List.of(type)));
    }
    for (int v = 0; v <= 3; v++) {
      String group = "simple" + (v + 6);
      sendAndRecord(
          "empty and unknown", ApiKeys.DELETE_GROUPS, v, deleteGroups("simple2", "nobody"));
      sendAndRecord("empty group ID", ApiKeys.DELETE_GROUPS, v, deleteGroups(""));
      sendAndRecord("none", ApiKeys.DELETE_GROUPS, v, deleteGroups());
      sendAndRecord("duplicate group", ApiKeys.DELETE_GROUPS, v, deleteGroups(group, group));
      sendAndRecord("group that had members", ApiKeys.DELETE_GROUPS, v, deleteGroups("life" + v));
      sendAndRecord("deleted " + v, ApiKeys.OFFSET_FETCH, 8, requests.fetch(8, group, ""));
      sendAndRecord("deleted " + v, ApiKeys.DESCRIBE_GROUPS, 6, describe("life" + v));
    }
  }

  private void list(String what, int version, ListGroupsRequestData request) {
    ListGroupsResponseData listed = exchange.send(ApiKeys.LIST_GROUPS, version, request);
    // Kafka temporarily retains a group whose members were all rejected; Dure does not.
    listed.groups().removeIf(g -> g.groupId().startsWith("joins"));
    recordResponse(what, ApiKeys.LIST_GROUPS, version, listed);
  }
}
