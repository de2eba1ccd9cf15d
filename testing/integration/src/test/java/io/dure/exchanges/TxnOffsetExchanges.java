package io.dure.exchanges;

import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Transactional offset commit requests, in versions 0 to 6. */
final class TxnOffsetExchanges {
  private static final String TOPIC = "read";
  private static final int LAST_WITHOUT_OWN_EPOCHS = 4;
  private static final int FIRST_BY_ID = 6;

  private final Exchange exchange;

  private TxnOffsetExchanges(Exchange exchange) {
    this.exchange = exchange;
  }

  static void run(Exchange exchange) {
    Coordinators.prepare(exchange);
    var all = new TxnOffsetExchanges(exchange);
    for (int version = 0; version <= 6; version++) {
      exchange.resetIds();
      all.of(version);
    }
  }

  private void of(int v) {
    String group = "txn" + v;
    Producer producer = Producer.init(exchange, "copy" + v);
    sendAndRecord("before the transaction", v, commit(v, producer, group, TOPIC, 0, 5));
    begin(v, producer, group);
    sendAndRecord("in the transaction", v, commit(v, producer, group, TOPIC, 0, 5));
    sendAndRecord("unknown topic", v, commit(v, producer, group, "nothing", 0, 5));
    sendAndRecord("no such partition", v, commit(v, producer, group, TOPIC, 9, 5));
    sendAndRecord("empty group", v, commit(v, producer, "", TOPIC, 0, 5));
    TxnOffsetCommitRequestData longText = commit(v, producer, group, TOPIC, 1, 5);
    longText.topics().getFirst().partitions().getFirst().setCommittedMetadata("x".repeat(4_097));
    sendAndRecord("metadata too long", v, longText);
    sendAndRecord("stale epoch", v, commit(v, producer.epoch(-1), group, TOPIC, 0, 6));
    sendAndRecord("future epoch", v, commit(v, producer.epoch(99), group, TOPIC, 0, 6));
    if (v >= 3) {
      sendAndRecord(
          "generation ID for a simple group",
          v,
          commit(v, producer, group, TOPIC, 0, 7).setGenerationIdOrMemberEpoch(4).setMemberId("m"));
      sendAndRecord(
          "member ID without a generation",
          v,
          commit(v, producer, group, TOPIC, 1, 8).setMemberId("m"));
    }
    fetch("open " + v, group);
    end(producer, v, true);
    fetchStable("committed " + v, group);

    Producer again = Producer.init(exchange, "copy" + v);
    begin(v, again, group);
    sendAndRecord("to be aborted", v, commit(v, again, group, TOPIC, 0, 50));
    end(again, v, false);
    fetchStable("aborted " + v, group);
    sendAndRecord("fenced producer", v, commit(v, producer, group, TOPIC, 0, 60));

    Producer third = Producer.init(exchange, "copy" + v);
    begin(v, third, group);
    sendAndRecord("to be deleted", v, commit(v, third, group, TOPIC, 0, 70));
    exchange.sendAndRecord("open in a transaction " + v, ApiKeys.OFFSET_DELETE, 0, delete(group));
    fetch("deleted " + v, group);
    sendAndRecord("after deletion", v, commit(v, third, group, TOPIC, 1, 71));
    exchange.sendAndRecord(
        "with pending offsets " + v,
        ApiKeys.DELETE_GROUPS,
        2,
        new DeleteGroupsRequestData().setGroupsNames(List.of(group)));
    end(third, v, true);
    fetchStable("after group deletion " + v, group);
  }

  private void sendAndRecord(String what, int v, TxnOffsetCommitRequestData request) {
    exchange.sendAndRecord(what, ApiKeys.TXN_OFFSET_COMMIT, v, request);
  }

  /** Adds the group to the transaction. From version 5, the offset commit does this implicitly. */
  private void begin(int v, Producer producer, String group) {
    if (v <= LAST_WITHOUT_OWN_EPOCHS) {
      retry(
          () ->
              exchange.send(
                  ApiKeys.ADD_OFFSETS_TO_TXN,
                  3,
                  new AddOffsetsToTxnRequestData()
                      .setTransactionalId(producer.transactionalId())
                      .setProducerId(producer.id())
                      .setProducerEpoch(producer.epoch())
                      .setGroupId(group)),
          AddOffsetsToTxnResponseData::errorCode);
    }
  }

  private void end(Producer producer, int v, boolean commits) {
    retry(
        () ->
            exchange.send(
                ApiKeys.END_TXN,
                v <= LAST_WITHOUT_OWN_EPOCHS ? 3 : 5,
                new EndTxnRequestData()
                    .setTransactionalId(producer.transactionalId())
                    .setProducerId(producer.id())
                    .setProducerEpoch(producer.epoch())
                    .setCommitted(commits)),
        EndTxnResponseData::errorCode);
  }

  /**
   * Retries a request until the coordinator is ready and has completed the previous transaction.
   */
  private static <R extends ApiMessage> void retry(Supplier<R> request, ToIntFunction<R> error) {
    Exchange.until("the coordinator", () -> error.applyAsInt(request.get()) == 0);
  }

  private TxnOffsetCommitRequestData commit(
      int v, Producer producer, String group, String topic, int partition, long offset) {
    var of =
        new TxnOffsetCommitRequestPartition()
            .setPartitionIndex(partition)
            .setCommittedOffset(offset)
            .setCommittedMetadata("text");
    return new TxnOffsetCommitRequestData()
        .setTransactionalId(producer.transactionalId())
        .setGroupId(group)
        .setProducerId(producer.id())
        .setProducerEpoch(producer.epoch())
        .setTopics(List.of(topic(v, topic).setPartitions(List.of(of))));
  }

  private TxnOffsetCommitRequestTopic topic(int v, String name) {
    if (v < FIRST_BY_ID) {
      return new TxnOffsetCommitRequestTopic().setName(name);
    }
    Uuid id = name.equals(TOPIC) ? Topics.id(exchange, name) : new Uuid(1, 2);
    return new TxnOffsetCommitRequestTopic().setTopicId(id);
  }

  private static OffsetDeleteRequestData delete(String group) {
    var of = new OffsetDeleteRequestTopic().setName(TOPIC);
    of.partitions().add(new OffsetDeleteRequestPartition().setPartitionIndex(0));
    return new OffsetDeleteRequestData()
        .setGroupId(group)
        .setTopics(new OffsetDeleteRequestTopicCollection(List.of(of).iterator()));
  }

  private static OffsetFetchRequestData fetchRequest(String group, boolean all, boolean stable) {
    var of = new OffsetFetchRequestGroup().setGroupId(group);
    of.setTopics(
        all
            ? null
            : List.of(
                new OffsetFetchRequestTopics().setName(TOPIC).setPartitionIndexes(List.of(0, 1))));
    return new OffsetFetchRequestData().setGroups(List.of(of)).setRequireStable(stable);
  }

  private void fetch(String what, String group) {
    for (boolean all : new boolean[] {false, true}) {
      for (boolean stable : new boolean[] {false, true}) {
        exchange.sendAndRecord(
            what + (all ? " all" : " some") + (stable ? " stable" : ""),
            ApiKeys.OFFSET_FETCH,
            8,
            fetchRequest(group, all, stable));
      }
    }
  }

  /** Fetches the offsets once the transaction markers are written. */
  private void fetchStable(String what, String group) {
    retry(
        () -> exchange.send(ApiKeys.OFFSET_FETCH, 8, fetchRequest(group, false, true)),
        (OffsetFetchResponseData r) ->
            r.groups().getFirst().topics().getFirst().partitions().stream()
                .mapToInt(p -> p.errorCode())
                .max()
                .orElse(0));
    fetch(what, group);
  }
}
