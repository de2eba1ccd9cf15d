package io.dure.exchanges;

import io.dure.exchanges.Batch.Writer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** Produce requests: valid and invalid batches. */
final class ProduceExchanges {
  private static final String TOPIC = "written";
  private static final String COMPACTED = "written-by-key";
  private static final String LIMITED = "limited";
  private static final String SMALL = "written-small";
  private static final int FIRST_BY_ID = 13;

  private final Exchange exchange;

  private ProduceExchanges(Exchange exchange) {
    this.exchange = exchange;
  }

  static void run(Exchange exchange) {
    var all = new ProduceExchanges(exchange);
    // The records have old timestamps, and retention must not delete them.
    exchange.topic(TOPIC, 2, "retention.ms=-1");
    exchange.topic(COMPACTED, 1, "cleanup.policy=compact");
    exchange.topic(SMALL, 1, "max.message.bytes=1000", "retention.ms=-1");
    exchange.topic(LIMITED, 1, "max.decompressed.message.bytes=500", "retention.ms=-1");
    for (int v = 3; v <= FIRST_BY_ID; v++) {
      exchange.resetIds();
      all.validRequests(v);
      all.invalidRequests(v);
      all.idempotent(v);
    }
  }

  private void validRequests(int v) {
    sendAndRecord("a record", v, TOPIC, Batch.of(1).records());
    sendAndRecord("three records", v, TOPIC, Batch.of(3).records());
    sendAndRecord("gzip", v, TOPIC, Batch.of(3).compressed(Compression.gzip().build()).records());
    sendAndRecord("lz4", v, TOPIC, Batch.of(3).compressed(Compression.lz4().build()).records());
    sendAndRecord(
        "snappy", v, TOPIC, Batch.of(3).compressed(Compression.snappy().build()).records());
    sendAndRecord("zstd", v, TOPIC, Batch.of(3).compressed(Compression.zstd().build()).records());
    sendAndRecord("with a key to a compacted topic", v, COMPACTED, Batch.of(1).records());
    sendAndRecord("just below the size limit", v, SMALL, Batch.of(1).size(900).records());
    exchange.sendAndRecord(
        "acks 1", ApiKeys.PRODUCE, v, request(v, TOPIC, 0, Batch.of(1).records(), 1));
    exchange.sendAndRecord(
        "no topics",
        ApiKeys.PRODUCE,
        v,
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(10_000));
  }

  private void invalidRequests(int v) {
    long inTwoHours = System.currentTimeMillis() + TimeUnit.HOURS.toMillis(2);
    sendAndRecord("unknown topic", v, "nosuch", Batch.of(1).records());
    sendAndRecord("unknown partition", v, TOPIC, 7, Batch.of(1).records());
    sendAndRecord("negative partition", v, TOPIC, -1, Batch.of(1).records());
    if (v == FIRST_BY_ID) {
      sendAndRecord("null records", v, TOPIC, null);
    }
    sendAndRecord("empty records", v, TOPIC, MemoryRecords.EMPTY);
    sendAndRecord("two batches", v, TOPIC, Batch.of(1).followedBy(Batch.of(2)));
    sendAndRecord("invalid checksum", v, TOPIC, Batch.of(1).withBadChecksum());
    sendAndRecord("truncated batch", v, TOPIC, Batch.of(1).truncated());
    sendAndRecord("magic 1", v, TOPIC, Batch.of(1).magic(1).records());
    sendAndRecord("magic 0", v, TOPIC, Batch.of(1).magic(0).records());
    sendAndRecord("base offset 5", v, TOPIC, Batch.of(2).from(5).records());
    sendAndRecord(
        "without a key to a compacted topic", v, COMPACTED, Batch.of(2).withoutKeys().records());
    sendAndRecord("too large", v, SMALL, Batch.of(1).size(1_001).records());
    var gzip = Compression.gzip().build();
    sendAndRecord(
        "decompressed within the limit", v, LIMITED, Batch.of(3).compressed(gzip).records());
    sendAndRecord(
        "decompressed above the limit",
        v,
        LIMITED,
        Batch.of(1).size(900).compressed(gzip).records());
    sendAndRecord("uncompressed above the limit", v, LIMITED, Batch.of(1).size(900).records());
    sendAndRecord("future timestamp", v, TOPIC, Batch.of(1).at(inTwoHours).records());
    exchange.sendAndRecord(
        "acks 2", ApiKeys.PRODUCE, v, request(v, TOPIC, 0, Batch.of(1).records(), 2));
    exchange.sendAndRecord(
        "acks -2", ApiKeys.PRODUCE, v, request(v, TOPIC, 0, Batch.of(1).records(), -2));
    ProduceRequestData two = request(v, TOPIC, 0, Batch.of(1).records(), -1);
    two.topicData().addAll(request(v, "nosuch", 0, Batch.of(1).records(), -1).topicData());
    exchange.sendAndRecord("one known and one unknown topic", ApiKeys.PRODUCE, v, two);
  }

  private void idempotent(int v) {
    long id = Producer.init(exchange, null).id();
    by("first batch", v, id, 0, 0);
    by("duplicate of the first batch", v, id, 0, 0);
    by("next batch", v, id, 0, 1);
    by("sequence gap", v, id, 0, 5);
    by("late duplicate of the first batch", v, id, 0, 0);
    by("new epoch starting at sequence 3", v, id, 1, 3);
    by("a new epoch", v, id, 1, 0);
    by("stale epoch", v, id, 0, 2);
    unknownProducer(v, id + 500_000 + v);
    sendAndRecord(
        "transactional batch without a transactional ID",
        v,
        TOPIC,
        Batch.of(1).by(new Writer(id, (short) 1, 1, true)).records());
    exchange.sendAndRecord(
        "unknown transactional ID",
        ApiKeys.PRODUCE,
        v,
        request(v, TOPIC, 0, Batch.of(1).by(new Writer(id, (short) 1, 1, true)).records(), -1)
            .setTransactionalId("unheard"));
  }

  /**
   * Sends a batch from an unknown producer. A new Dure leader accepts it only on a retry; see
   * docs/reference/differences.md.
   */
  private void unknownProducer(int v, long id) {
    MemoryRecords records = Batch.of(1).by(new Writer(id, (short) 0, 4, false)).records();
    ProduceResponseData response =
        exchange.send(ApiKeys.PRODUCE, v, request(v, TOPIC, 0, records, -1));
    short error =
        response.responses().iterator().next().partitionResponses().getFirst().errorCode();
    if (error == Errors.NOT_ENOUGH_REPLICAS.code()) {
      response = exchange.send(ApiKeys.PRODUCE, v, request(v, TOPIC, 0, records, -1));
    }
    exchange.recordResponse(
        "idempotent producer: unknown producer starting at sequence 4",
        ApiKeys.PRODUCE,
        v,
        response);
  }

  private void by(String what, int v, long id, int epoch, int sequence) {
    var writer = new Writer(id, (short) epoch, sequence, false);
    sendAndRecord("idempotent producer: " + what, v, TOPIC, Batch.of(1).by(writer).records());
  }

  private void sendAndRecord(String what, int v, String topic, @Nullable MemoryRecords records) {
    sendAndRecord(what, v, topic, 0, records);
  }

  private void sendAndRecord(
      String what, int v, String topic, int partition, MemoryRecords records) {
    exchange.sendAndRecord(what, ApiKeys.PRODUCE, v, request(v, topic, partition, records, -1));
  }

  private ProduceRequestData request(
      int v, String topic, int partition, @Nullable MemoryRecords records, int acks) {
    var of =
        new TopicProduceData()
            .setPartitionData(
                List.of(new PartitionProduceData().setIndex(partition).setRecords(records)));
    if (v >= FIRST_BY_ID) {
      of.setTopicId(topic.equals("nosuch") ? new Uuid(5, 5) : Topics.id(exchange, topic));
    } else {
      of.setName(topic);
    }
    var request = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(10_000);
    request.topicData().add(of);
    return request;
  }
}
