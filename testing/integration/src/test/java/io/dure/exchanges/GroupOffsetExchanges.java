package io.dure.exchanges;

import static io.dure.exchanges.GroupRequests.TOPIC;
import static io.dure.exchanges.GroupRequests.delete;

import java.util.List;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Offset requests for groups without members, in every version. */
final class GroupOffsetExchanges {
  private final Exchange exchange;
  private final GroupRequests requests;

  private GroupOffsetExchanges(Exchange exchange, GroupRequests requests) {
    this.exchange = exchange;
    this.requests = requests;
  }

  static void run(Exchange exchange) {
    var all = new GroupOffsetExchanges(exchange, Coordinators.prepare(exchange));
    all.committed();
    all.fetched();
    all.deleted();
  }

  private void sendAndRecord(String what, ApiKeys api, int version, ApiMessage request) {
    exchange.sendAndRecord(what, api, version, request);
  }

  private void committed() {
    for (int v = 2; v <= 10; v++) {
      String group = "simple" + v;
      ApiKeys api = ApiKeys.OFFSET_COMMIT;
      sendAndRecord("to a new group", api, v, requests.commit(v, group, TOPIC, 0));
      sendAndRecord("unknown topic", api, v, requests.commit(v, group, "nothing", 0));
      sendAndRecord("no such partition", api, v, requests.commit(v, group, TOPIC, 2));
      sendAndRecord("negative partition", api, v, requests.commit(v, group, TOPIC, -1));
      OffsetCommitRequestData request = requests.commit(v, group, TOPIC, 1);
      only(request).setCommittedMetadata(null);
      sendAndRecord("null metadata", api, v, request);
      only(request).setCommittedMetadata("x".repeat(4_096));
      sendAndRecord("metadata at the limit", api, v, request);
      only(request).setCommittedMetadata("x".repeat(4_097));
      sendAndRecord("metadata too long", api, v, request);
      only(request).setCommittedMetadata("").setCommittedOffset(-1);
      sendAndRecord("offset -1", api, v, request);
      sendAndRecord("empty group ID", api, v, requests.commit(v, "", TOPIC, 0));
      sendAndRecord(
          "empty request", api, v, requests.commit(v, group, TOPIC, 0).setTopics(List.of()));
      OffsetCommitRequestData two = requests.commit(v, group, TOPIC, 0);
      two.topics().addAll(requests.commit(v, group, "nothing", 0).topics());
      sendAndRecord("two topics", api, v, two);
      sendAndRecord(
          "generation ID for an unknown group",
          api,
          v,
          requests
              .commit(v, "none" + v, TOPIC, 0)
              .setGenerationIdOrMemberEpoch(3)
              .setMemberId("m"));
      sendAndRecord(
          "generation 0 for an unknown group",
          api,
          v,
          requests.commit(v, "none" + v, TOPIC, 0).setGenerationIdOrMemberEpoch(0));
      sendAndRecord(
          "generation ID for a simple group",
          api,
          v,
          requests.commit(v, group, TOPIC, 0).setGenerationIdOrMemberEpoch(3).setMemberId("m"));
      sendAndRecord(
          "member ID without a generation",
          api,
          v,
          requests.commit(v, group, TOPIC, 0).setMemberId("m"));
      if (v >= 7) {
        sendAndRecord(
            "instance ID without a generation",
            api,
            v,
            requests.commit(v, group, TOPIC, 0).setGroupInstanceId("i"));
      }
      if (v <= 4) {
        sendAndRecord(
            "with a retention time",
            api,
            v,
            requests.commit(v, group, TOPIC, 0).setRetentionTimeMs(60_000));
        sendAndRecord(
            "retention time 0",
            api,
            v,
            requests.commit(v, "gone" + v, TOPIC, 0).setRetentionTimeMs(0));
      }
    }
  }

  private static OffsetCommitRequestPartition only(OffsetCommitRequestData request) {
    return request.topics().getFirst().partitions().getFirst();
  }

  private void fetched() {
    for (int v = 1; v <= 10; v++) {
      for (int of = 2; of <= 10; of += 4) {
        String group = "simple" + of;
        sendAndRecord(
            "known partitions committed in version " + of,
            ApiKeys.OFFSET_FETCH,
            v,
            requests.fetch(v, group, TOPIC, 0, 1));
        sendAndRecord(
            "unknown partitions of the group of version " + of,
            ApiKeys.OFFSET_FETCH,
            v,
            requests.fetch(v, group, TOPIC, 5, -1));
        if (v >= 2) {
          sendAndRecord(
              "all offsets committed in version " + of,
              ApiKeys.OFFSET_FETCH,
              v,
              requests.fetch(v, group, ""));
        }
      }
      sendAndRecord(
          "unknown topic", ApiKeys.OFFSET_FETCH, v, requests.fetch(v, "simple2", "nothing", 0));
      sendAndRecord("no topics", ApiKeys.OFFSET_FETCH, v, requests.noTopics(v));
      sendAndRecord(
          "unknown group", ApiKeys.OFFSET_FETCH, v, requests.fetch(v, "nobody", TOPIC, 0));
      sendAndRecord("empty group", ApiKeys.OFFSET_FETCH, v, requests.fetch(v, "", TOPIC, 0));
      if (v >= 2) {
        sendAndRecord(
            "all offsets of an unknown group",
            ApiKeys.OFFSET_FETCH,
            v,
            requests.fetch(v, "nobody", ""));
      }
      if (v >= 7) {
        sendAndRecord(
            "stable",
            ApiKeys.OFFSET_FETCH,
            v,
            requests.fetch(v, "simple2", TOPIC, 0).setRequireStable(true));
      }
      if (v >= 8) {
        OffsetFetchRequestData several = requests.fetch(v, "simple2", TOPIC, 0);
        several.groups().addAll(requests.fetch(v, "nobody", TOPIC, 0).groups());
        several.groups().addAll(requests.fetch(v, "simple3", "").groups());
        sendAndRecord("several groups", ApiKeys.OFFSET_FETCH, v, several);
        sendAndRecord("no groups", ApiKeys.OFFSET_FETCH, v, new OffsetFetchRequestData());
      }
      if (v >= 9) {
        OffsetFetchRequestData member = requests.fetch(v, "simple2", TOPIC, 0);
        member.groups().getFirst().setMemberId("m").setMemberEpoch(4);
        sendAndRecord("a member of a simple group", ApiKeys.OFFSET_FETCH, v, member);
        OffsetFetchRequestData nobody = requests.fetch(v, "nobody", TOPIC, 0);
        nobody.groups().getFirst().setMemberId("m").setMemberEpoch(4);
        sendAndRecord("a member of an unknown group", ApiKeys.OFFSET_FETCH, v, nobody);
      }
    }
  }

  private void deleted() {
    sendAndRecord("simple group", ApiKeys.OFFSET_DELETE, 0, delete("simple4", TOPIC, 0, 1, 7));
    sendAndRecord("again", ApiKeys.OFFSET_DELETE, 0, delete("simple4", TOPIC, 0));
    sendAndRecord("unknown topic", ApiKeys.OFFSET_DELETE, 0, delete("simple4", "nothing", 0));
    sendAndRecord("unknown group", ApiKeys.OFFSET_DELETE, 0, delete("nobody", TOPIC, 0));
    sendAndRecord(
        "unknown group and topic", ApiKeys.OFFSET_DELETE, 0, delete("nobody", "nothing", 0));
    sendAndRecord("empty group ID", ApiKeys.OFFSET_DELETE, 0, delete("", TOPIC, 0));
    sendAndRecord(
        "empty request",
        ApiKeys.OFFSET_DELETE,
        0,
        new OffsetDeleteRequestData().setGroupId("simple4"));
    sendAndRecord("after deletion", ApiKeys.OFFSET_FETCH, 8, requests.fetch(8, "simple4", ""));
  }
}
