package io.dure.exchanges;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Fetch requests: offsets, sizes and sessions. */
final class FetchExchanges {
  private static final String TOPIC = "fetched";
  private static final int FIRST_BY_ID = 13;
  private static final int LAST = 17;

  private final Exchange exchange;
  private final Uuid topicId;

  private FetchExchanges(Exchange exchange) {
    this.exchange = exchange;
    this.topicId = Topics.id(exchange, TOPIC);
  }

  static void run(Exchange exchange) {
    exchange.topic(TOPIC, 2, "retention.ms=-1"); // retention would delete the old records
    long t = 1_700_000_000_000L;
    Topics.write(exchange, TOPIC, 0, t, t + 1, t + 2, t + 3, t + 4);
    var all = new FetchExchanges(exchange);
    for (int v = 4; v <= LAST; v++) {
      exchange.resetIds();
      all.from(v);
      all.invalidRequests(v);
      if (v >= 7) {
        all.session(v);
      }
    }
  }

  private void from(int v) {
    for (int isolation = 0; isolation <= 1; isolation++) {
      String how = isolation == 0 ? "" : ", committed";
      for (long offset : new long[] {0, 3, 5}) {
        FetchRequestData request = request(v, partition(v, 0, offset));
        exchange.sendAndRecord(
            "at " + offset + how, ApiKeys.FETCH, v, request.setIsolationLevel((byte) isolation));
      }
    }
    sendAndRecord("empty partition", v, partition(v, 1, 0));
    sendAndRecord("two partitions", v, partition(v, 0, 4), partition(v, 1, 0));
    sendAndRecord("partition max bytes 1", v, partition(v, 0, 1).setPartitionMaxBytes(1));
    sendAndRecord("partition max bytes 0", v, partition(v, 0, 1).setPartitionMaxBytes(0));
    exchange.sendAndRecord(
        "max bytes 1", ApiKeys.FETCH, v, request(v, partition(v, 0, 1)).setMaxBytes(1));
    exchange.sendAndRecord("empty request", ApiKeys.FETCH, v, request(v).setTopics(List.of()));
  }

  private void invalidRequests(int v) {
    sendAndRecord("at 6, past the end", v, partition(v, 0, 6));
    sendAndRecord("negative offset", v, partition(v, 0, -1));
    sendAndRecord("unknown partition", v, partition(v, 7, 0));
    sendAndRecord("negative partition", v, partition(v, -1, 0));
    FetchRequestData unknown = request(v, partition(v, 0, 0));
    if (v >= FIRST_BY_ID) {
      unknown.topics().getFirst().setTopicId(new Uuid(5, 5));
    } else {
      unknown.topics().getFirst().setTopic("nosuch");
    }
    exchange.sendAndRecord("unknown topic", ApiKeys.FETCH, v, unknown);
    if (v >= FIRST_BY_ID) {
      FetchRequestData none = request(v, partition(v, 0, 0));
      none.topics().getFirst().setTopicId(Uuid.ZERO_UUID);
      exchange.sendAndRecord("zero topic ID", ApiKeys.FETCH, v, none);
    }
    if (v >= 9) {
      sendAndRecord("future epoch", v, partition(v, 0, 0).setCurrentLeaderEpoch(1_000));
      sendAndRecord("epoch 0", v, partition(v, 0, 0).setCurrentLeaderEpoch(0));
    }
    if (v >= 12) {
      sendAndRecord("future last fetched epoch", v, partition(v, 0, 2).setLastFetchedEpoch(1_000));
      sendAndRecord("last fetched epoch 0", v, partition(v, 0, 2).setLastFetchedEpoch(0));
      sendAndRecord(
          "last fetched epoch with an offset past the end",
          v,
          partition(v, 0, 9).setLastFetchedEpoch(0));
    }
  }

  private void session(int v) {
    FetchRequestData first = request(v, partition(v, 0, 0), partition(v, 1, 0)).setSessionEpoch(0);
    FetchResponseData opened = exchange.send(ApiKeys.FETCH, v, first);
    exchange.recordResponse("session is created", ApiKeys.FETCH, v, opened);
    int id = opened.sessionId();
    inSession("continues", v, id, 1);
    inSession("advances", v, id, 2, partition(v, 0, 5));
    inSession("has no new records", v, id, 3);
    inSession("rewinds", v, id, 4, partition(v, 0, 4));
    FetchRequestData forgetting = request(v).setSessionId(id).setSessionEpoch(5);
    var forgotten = new ForgottenTopic().setPartitions(List.of(0));
    if (v >= FIRST_BY_ID) {
      forgotten.setTopicId(topicId);
    } else {
      forgotten.setTopic(TOPIC);
    }
    forgetting.setTopics(List.of()).setForgottenTopicsData(List.of(forgotten));
    exchange.sendAndRecord("session forgets a partition", ApiKeys.FETCH, v, forgetting);
    inSession("continues after forgetting a partition", v, id, 6);
    inSession("skips epochs", v, id, 60);
    inSession("has an unknown ID", v, id + 1, 7);
    inSession("is closed with an unknown ID", v, id + 1, -1);
    inSession("is closed", v, id, -1, partition(v, 0, 4));
    inSession("is used after closing", v, id, 7);
  }

  private void inSession(String what, int v, int session, int epoch, FetchPartition... partitions) {
    FetchRequestData request = request(v, partitions).setSessionId(session).setSessionEpoch(epoch);
    if (partitions.length == 0) {
      request.setTopics(List.of());
    }
    exchange.sendAndRecord("session " + what, ApiKeys.FETCH, v, request);
  }

  private void sendAndRecord(String what, int v, FetchPartition... partitions) {
    exchange.sendAndRecord(what, ApiKeys.FETCH, v, request(v, partitions));
  }

  private static FetchPartition partition(int v, int index, long offset) {
    var of =
        new FetchPartition()
            .setPartition(index)
            .setFetchOffset(offset)
            .setPartitionMaxBytes(1 << 20);
    return v >= 5 ? of.setLogStartOffset(-1) : of;
  }

  /** Builds a request that does not wait for records. */
  private FetchRequestData request(int v, FetchPartition... partitions) {
    var topic = new FetchTopic().setPartitions(new ArrayList<>(List.of(partitions)));
    if (v >= FIRST_BY_ID) {
      topic.setTopicId(topicId);
    } else {
      topic.setTopic(TOPIC);
    }
    var request = new FetchRequestData().setMaxWaitMs(0).setMinBytes(1).setMaxBytes(1 << 20);
    request.setTopics(List.of(topic));
    return v >= 7 ? request.setSessionEpoch(-1) : request;
  }
}
