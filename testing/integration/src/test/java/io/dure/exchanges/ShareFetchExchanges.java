package io.dure.exchanges;

import static io.dure.exchanges.ShareSession.ACCEPT;
import static io.dure.exchanges.ShareSession.GAP;
import static io.dure.exchanges.ShareSession.REJECT;
import static io.dure.exchanges.ShareSession.RELEASE;
import static io.dure.exchanges.ShareSession.RENEW;
import static io.dure.exchanges.ShareSession.range;

import io.dure.exchanges.ShareSession.Range;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * ShareFetch and ShareAcknowledge requests. Each scenario has its own group, which starts at offset
 * 0 of a partition with three batches of four records.
 */
final class ShareFetchExchanges {
  private static final String TOPIC = "queued";
  private static final String WITHOUT_RENEWAL = "no-renewal-2";

  private final Exchange exchange;
  private final Uuid topic;
  private final int version;
  private String group = "";

  private ShareFetchExchanges(Exchange exchange, int version) {
    this.exchange = exchange;
    this.topic = Topics.id(exchange, TOPIC);
    this.version = version;
  }

  static void run(Exchange exchange) {
    Coordinators.await(exchange);
    ShareConfigExchanges.setForGroup(
        exchange, WITHOUT_RENEWAL, "share.renew.acknowledge.enable", "false");
    // Dure archives a record without a dead-letter topic only at a limit of the group's own.
    ShareConfigExchanges.setForGroup(exchange, "limit-2", "share.delivery.count.limit", "5");
    exchange.topic(TOPIC, 1, "retention.ms=-1"); // retention would delete the old records
    for (int batch = 0; batch < 3; batch++) {
      Topics.write(exchange, TOPIC, 0, Batch.of(4).records());
    }
    for (int version = 1; version <= 2; version++) {
      var all = new ShareFetchExchanges(exchange, version);
      all.acknowledgementTypes();
      all.invalidAcknowledgements();
      all.sessions();
      all.unknownPartitions();
    }
    var latest = new ShareFetchExchanges(exchange, 2);
    latest.renewals();
    latest.acquireModes();
    latest.deliveryLimit();
  }

  private void acknowledgementTypes() {
    ShareSession a = start("types");
    ShareSession b = session("b");
    send("first batch", a.fetch(4));
    send("another member gets the next batch", b.fetch(4));
    send("accept", a.acknowledge(range(0, 1, ACCEPT)));
    send("release and reject", a.acknowledge(range(2, 3, RELEASE, REJECT)));
    send("released record", a.fetch(1));
    send("gap", a.acknowledge(range(2, 2, GAP)));
    send("accept and fetch", b.fetch(4, range(4, 5, ACCEPT), range(6, 7, ACCEPT)));
    send("all records are acquired", a.fetchNothing());
    send("close with an acknowledgement", b.close(range(8, 9, ACCEPT)));
    send("records of the closed session", a.fetch(100));
    send("accept the rest", a.fetchNothing(range(10, 11, ACCEPT)));
    send("close", a.close());
  }

  private void invalidAcknowledgements() {
    ShareSession a = start("invalid");
    ShareSession b = session("b");
    send("first batch", a.fetch(4));
    send("second batch", b.fetch(8));
    reject("record of another member", a, range(4, 4, ACCEPT));
    reject("beyond the log end", a, range(50, 60, ACCEPT));
    reject("own and other records", a, range(3, 4, ACCEPT));
    reject("first offset after the last", a, range(2, 1, ACCEPT));
    reject("overlapping ranges", a, range(0, 2, ACCEPT), range(1, 3, ACCEPT));
    reject("descending ranges", a, range(2, 3, ACCEPT), range(0, 1, ACCEPT));
    reject("no type", a, range(0, 1));
    reject("too few types", a, range(0, 2, ACCEPT, ACCEPT));
    reject("unknown type", a, range(0, 0, 5));
    reject("negative type", a, range(0, 0, -1));
    reject("renewal without the flag", a, range(0, 0, RENEW));
    send("accept after the errors", a.acknowledge(range(1, 3, ACCEPT)));
    reject("accepted record", a, range(3, 3, RELEASE));
  }

  private void reject(String what, ShareSession session, Range... ranges) {
    send(what, session.acknowledge(ranges));
    send(what, session.fetchNothing(ranges));
  }

  private void sessions() {
    ShareSession a = start("sessions");
    send("no session", session("x").fetchNothing().setShareSessionEpoch(1));
    send("no session", session("x").acknowledge().setShareSessionEpoch(1));
    send("close without a session", session("x").fetchNothing().setShareSessionEpoch(-1));
    send("close without a session", session("x").close());
    send("open", session("x").acknowledge());
    send("open with an acknowledgement", session("x").fetchNothing(range(0, 0, ACCEPT)));
    send("empty member ID", session("").fetchNothing());
    send("empty member ID", session("").close());
    send("long member ID", session("m".repeat(37)).fetchNothing());
    send("long member ID", session("m".repeat(37)).close());
    send("open", a.fetch(100));
    send("future epoch", session("a").fetchNothing().setShareSessionEpoch(7));
    send("future epoch", session("a").acknowledge().setShareSessionEpoch(7));
    send("no partitions", a.acknowledge());
    send("old epoch", session("a").fetchNothing().setShareSessionEpoch(1));
    send("release", a.acknowledge(range(0, 3, RELEASE)));
    send("partitions of the session", withoutTopics(a.fetch(100)));
    ShareFetchRequestData forget = withoutTopics(a.fetchNothing());
    forget
        .forgottenTopicsData()
        .add(
            new ShareFetchRequestData.ForgottenTopic().setTopicId(topic).setPartitions(List.of(0)));
    send("forget the partition", forget);
    send("close", withoutTopics(a.fetchNothing()).setShareSessionEpoch(-1));
    send("after closing", a.fetchNothing());
  }

  private static ShareFetchRequestData withoutTopics(ShareFetchRequestData request) {
    return request.setTopics(new ShareFetchRequestData.FetchTopicCollection());
  }

  private void unknownPartitions() {
    ShareSession a = start("unknown");
    var unknownTopic = new ShareSession(group, "b", new Uuid(5, 5));
    send("topic", unknownTopic.fetchNothing());
    send("topic", unknownTopic.acknowledge(range(0, 0, ACCEPT)));
    ShareFetchRequestData fetch = a.fetchNothing();
    fetch.topics().forEach(it -> it.partitions().forEach(each -> each.setPartitionIndex(7)));
    send("partition", fetch);
    ShareAcknowledgeRequestData acknowledge = a.acknowledge(range(0, 0, ACCEPT));
    acknowledge.topics().forEach(it -> it.partitions().forEach(each -> each.setPartitionIndex(7)));
    send("partition", acknowledge);
    send("partition that was never fetched", a.acknowledge(range(0, 0, ACCEPT)));
  }

  private void renewals() {
    ShareSession a = start("renewals");
    send("first batch", a.fetch(4));
    send("renew", a.acknowledge(range(0, 3, RENEW)).setIsRenewAck(true));
    send("renew", a.renew(range(0, 3, RENEW)));
    send("renew and accept", a.renew(range(0, 1, RENEW, ACCEPT)));
    send("accepted record", a.acknowledge(range(1, 1, RENEW)).setIsRenewAck(true));
    send("accept a renewed record", a.acknowledge(range(0, 0, ACCEPT)));
    send("with a record limit", a.renew(range(2, 2, RENEW)).setMaxRecords(1));
    ShareSession b = start("no-renewal");
    send("first batch", b.fetch(4));
    send("renew", b.acknowledge(range(0, 3, RENEW)).setIsRenewAck(true));
    send("renew", b.renew(range(0, 3, RENEW)));
  }

  private void acquireModes() {
    ShareSession a = start("modes");
    send("record limit", a.fetch(3).setShareAcquireMode((byte) 1));
    send("record limit across batches", a.fetch(2).setShareAcquireMode((byte) 1));
    send("accept", a.acknowledge(range(0, 4, ACCEPT)));
    ShareSession b = start("limits");
    send("one record is extended to its batch", b.fetch(1));
    send("one byte", b.fetch(100).setMaxBytes(1));
    send("ranges of one batch", start("ranges").fetch(100).setBatchSize(4));
  }

  private void deliveryLimit() {
    ShareSession a = start("limit");
    send("all records", a.fetch(100));
    send("keep one", a.acknowledge(range(0, 10, ACCEPT), range(11, 11, RELEASE)));
    for (int delivery = 2; delivery <= 5; delivery++) {
      send("delivery " + delivery, a.fetch(100));
      send("release " + delivery, a.acknowledge(range(11, 11, RELEASE)));
    }
    send("archived", a.fetchNothing());
  }

  /** Creates the group of a scenario and returns the session of its member "a". */
  private ShareSession start(String scenario) {
    group = scenario + "-" + version;
    var offsets = new AlterShareGroupOffsetsRequestData().setGroupId(group);
    offsets
        .topics()
        .add(
            new AlterShareGroupOffsetsRequestTopic()
                .setTopicName(TOPIC)
                .setPartitions(List.of(new AlterShareGroupOffsetsRequestPartition())));
    Exchange.until(
        "the start offset of " + group,
        () -> {
          AlterShareGroupOffsetsResponseData response =
              exchange.send(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, offsets);
          return response.errorCode() == 0
              && response.responses().stream()
                  .allMatch(it -> it.partitions().getFirst().errorCode() == 0);
        });
    return session("a");
  }

  private ShareSession session(String member) {
    return new ShareSession(group, member, topic);
  }

  private void send(String what, ApiMessage request) {
    String scenario = group.substring(0, group.lastIndexOf('-'));
    exchange.resetIds();
    exchange.sendAndRecord(
        scenario + ": " + what, ApiKeys.forId(request.apiKey()), version, request);
  }
}
