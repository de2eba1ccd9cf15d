package io.dure.exchanges;

import io.dure.exchanges.Batch.Writer;
import java.util.List;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Transaction requests: coordinator lookup, producer initialization, and valid and invalid requests
 * for each step.
 */
final class TransactionExchanges {
  private static final String TOPIC = "transacted";

  private final Exchange exchange;

  private TransactionExchanges(Exchange exchange) {
    this.exchange = exchange;
  }

  static void run(Exchange exchange) {
    Coordinators.prepare(exchange);
    exchange.topic(TOPIC, 3, "retention.ms=-1"); // retention would delete the old records
    var all = new TransactionExchanges(exchange);
    all.coordinators();
    all.producers();
    for (int v = 0; v <= 3; v++) {
      exchange.resetIds();
      all.transactionV1(v);
    }
    exchange.resetIds();
    all.transactionV2();
    all.listed();
  }

  private void coordinators() {
    for (int v = 0; v <= 6; v++) {
      for (int kind = 0; kind <= (v == 0 ? 0 : 3); kind++) {
        for (String key : List.of("key", "")) {
          var request = new FindCoordinatorRequestData();
          if (v >= 1) {
            request.setKeyType((byte) kind);
          }
          if (v >= 4) {
            request.setCoordinatorKeys(List.of(key));
          } else {
            request.setKey(key);
          }
          String what = "key type " + kind + (key.isEmpty() ? " with an empty key" : "");
          exchange.sendAndRecord(what, ApiKeys.FIND_COORDINATOR, v, request);
        }
      }
      if (v >= 4) {
        exchange.sendAndRecord(
            "none", ApiKeys.FIND_COORDINATOR, v, new FindCoordinatorRequestData());
        exchange.sendAndRecord(
            "duplicate entry",
            ApiKeys.FIND_COORDINATOR,
            v,
            new FindCoordinatorRequestData().setCoordinatorKeys(List.of("a", "a")));
      }
    }
  }

  private void producers() {
    for (int v = 0; v <= 5; v++) {
      exchange.resetIds();
      init(
          "without a transactional ID",
          v,
          new InitProducerIdRequestData().setTransactionalId(null));
      init("empty transactional ID", v, new InitProducerIdRequestData().setTransactionalId(""));
      String id = "init" + v;
      Producer first = Producer.init(exchange, id);
      init("again", v, named(id));
      init("no timeout", v, named(id).setTransactionTimeoutMs(0));
      init("negative timeout", v, named(id).setTransactionTimeoutMs(-1));
      init("timeout too long", v, named(id).setTransactionTimeoutMs(900_001));
      if (v >= 3) {
        init("with a stale epoch", v, known(first));
        init("with a future epoch", v, known(first.epoch(99)));
        init("with the current epoch", v, known(first.epoch(1)));
        init("with an epoch and no producer ID", v, named(id).setProducerEpoch((short) 1));
        init("with a producer ID and no epoch", v, named(id).setProducerId(first.id()));
        init("with a different producer ID", v, known(first).setProducerId(first.id() + 100_000));
        init("known producer without a transactional ID", v, known(first).setTransactionalId(null));
      }
    }
  }

  private void init(String what, int v, InitProducerIdRequestData request) {
    exchange.sendAndRecord(what, ApiKeys.INIT_PRODUCER_ID, v, request);
  }

  private static InitProducerIdRequestData named(String id) {
    return new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(60_000);
  }

  private static InitProducerIdRequestData known(Producer producer) {
    return named(producer.transactionalId())
        .setProducerId(producer.id())
        .setProducerEpoch(producer.epoch());
  }

  /**
   * Runs a transaction with the protocol before transaction version 2 (KIP-890), from adding the
   * first partition to completion.
   */
  private void transactionV1(int v) {
    Producer one = Producer.init(exchange, "before" + v);
    end("no open transaction", v, one, true);
    add("unknown topic", v, one, "nosuch", 0);
    add("unknown partition", v, one, TOPIC, 0, 7);
    add("unknown transactional ID", v, one.named("stranger"), TOPIC, 0);
    add("with an empty key", v, one.named(""), TOPIC, 0);
    add("stale epoch", v, one.epoch(-1), TOPIC, 0);
    add("future epoch", v, one.epoch(9), TOPIC, 0);
    add("no partitions", v, one, TOPIC);
    add("two partitions", v, one, TOPIC, 0, 1);
    add("two partitions again", v, one, TOPIC, 0, 1);
    describe("ongoing " + v, one.transactionalId());
    offsets("unknown transactional ID", v, one.named("stranger"), "g");
    offsets("future epoch", v, one.epoch(9), "g");
    offsets("empty group ID", v, one, "");
    offsets("valid group", v, one, "g");
    write("in the transaction " + v, one, 0, 0, one.transactionalId());
    write("to a partition that was not added " + v, one, 2, 0, one.transactionalId());
    producersOf("ongoing " + v, 0);
    end("unknown transactional ID", v, one.named("stranger"), true);
    end("future epoch", v, one.epoch(9), true);
    end("valid commit", v, one, true);
    awaitState(one, "CompleteCommit");
    end("valid commit again", v, one, true);
    end("abort after commit", v, one, false);
    describe("committed " + v, one.transactionalId());
    producersOf("committed " + v, 0);
    add("next transaction", v, one, TOPIC, 1);
    end("abort", v, one, false);
    awaitState(one, "CompleteAbort");
    end("abort again", v, one, false);
    describe("aborted " + v, one.transactionalId());
    Producer two = Producer.init(exchange, "before" + v);
    add("fenced producer", v, one, TOPIC, 0);
    end("fenced producer", v, one, true);
    write("fenced producer " + v, one, 0, 1, one.transactionalId());
    write("without adding the partition " + v, two, 0, 0, one.transactionalId());
  }

  /**
   * Runs a transaction with transaction version 2 (KIP-890): the first batch adds its partition to
   * the transaction, and each commit or abort bumps the epoch.
   */
  private void transactionV2() {
    Producer one = Producer.init(exchange, "second");
    endNew("no open transaction", one, true);
    Producer next = Producer.init(exchange, "second");
    produceNew("in the transaction", next, 0, 0);
    produceNew("second batch", next, 0, 1);
    describe("transaction version 2", next.transactionalId());
    endNew("commit", next, true);
    awaitState(next, "CompleteCommit");
    endNew("commit again", next, true);
    produceNew("in the old epoch", next, 0, 2);
    produceNew("in the new epoch", next.epoch(next.epoch() + 1), 0, 0);
    endNew("abort", next.epoch(next.epoch() + 1), false);
    awaitState(next, "CompleteAbort");
    endNew("stale epoch", next, true);
    describe("transaction version 2, aborted", next.transactionalId());
    producersOf("transaction version 2", 0);
  }

  private void listed() {
    for (int v = 0; v <= 1; v++) {
      list(
          "state filter without matches",
          v,
          new ListTransactionsRequestData().setStateFilters(List.of("Ongoing")));
      list(
          "an unknown state", v, new ListTransactionsRequestData().setStateFilters(List.of("Odd")));
      list("all", v, new ListTransactionsRequestData());
    }
    describe("unknown transactional ID", "unheard");
    describe("with an empty key", "");
    describe("two", "second", "unheard");
    producersOf("unknown partition", 7);
  }

  private void list(String what, int v, ListTransactionsRequestData request) {
    if (v >= 1) {
      request.setDurationFilter(-1);
    }
    ListTransactionsResponseData response = exchange.send(ApiKeys.LIST_TRANSACTIONS, v, request);
    response
        .transactionStates()
        .removeIf(each -> !each.transactionalId().matches("before.|second"));
    exchange.recordResponse(what, ApiKeys.LIST_TRANSACTIONS, v, response);
  }

  private void add(String what, int v, Producer producer, String topic, Integer... partitions) {
    var topics = new AddPartitionsToTxnTopicCollection();
    topics.add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(List.of(partitions)));
    exchange.sendAndRecord(
        what,
        ApiKeys.ADD_PARTITIONS_TO_TXN,
        v,
        new AddPartitionsToTxnRequestData()
            .setV3AndBelowTransactionalId(producer.transactionalId())
            .setV3AndBelowProducerId(producer.id())
            .setV3AndBelowProducerEpoch(producer.epoch())
            .setV3AndBelowTopics(topics));
  }

  private void offsets(String what, int v, Producer producer, String group) {
    exchange.sendAndRecord(
        what,
        ApiKeys.ADD_OFFSETS_TO_TXN,
        v,
        new AddOffsetsToTxnRequestData()
            .setTransactionalId(producer.transactionalId())
            .setProducerId(producer.id())
            .setProducerEpoch(producer.epoch())
            .setGroupId(group));
  }

  private void end(String what, int v, Producer producer, boolean commits) {
    exchange.sendAndRecord(what, ApiKeys.END_TXN, v, end(producer, commits));
  }

  private void endNew(String what, Producer producer, boolean commits) {
    exchange.sendAndRecord(what, ApiKeys.END_TXN, 5, end(producer, commits));
  }

  private static EndTxnRequestData end(Producer producer, boolean commits) {
    return new EndTxnRequestData()
        .setTransactionalId(producer.transactionalId())
        .setProducerId(producer.id())
        .setProducerEpoch(producer.epoch())
        .setCommitted(commits);
  }

  private void write(String what, Producer producer, int partition, int sequence, String id) {
    exchange.sendAndRecord(what, ApiKeys.PRODUCE, 11, batch(producer, partition, sequence, id));
  }

  private void produceNew(String what, Producer producer, int partition, int sequence) {
    ProduceRequestData request = batch(producer, partition, sequence, producer.transactionalId());
    exchange.sendAndRecord("transaction version 2 " + what, ApiKeys.PRODUCE, 12, request);
  }

  private static ProduceRequestData batch(
      Producer producer, int partition, int sequence, String transactionalId) {
    var writer = new Writer(producer.id(), producer.epoch(), sequence, true);
    var request =
        new ProduceRequestData()
            .setAcks((short) -1)
            .setTimeoutMs(10_000)
            .setTransactionalId(transactionalId);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName(TOPIC)
                .setPartitionData(
                    List.of(
                        new PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(Batch.of(1).by(writer).records()))));
    return request;
  }

  private void describe(String what, String... ids) {
    DescribeTransactionsResponseData response = described(ids);
    response
        .transactionStates()
        .forEach(
            each -> each.setTransactionStartTimeMs(Long.signum(each.transactionStartTimeMs())));
    exchange.recordResponse(what, ApiKeys.DESCRIBE_TRANSACTIONS, 0, response);
  }

  private DescribeTransactionsResponseData described(String... ids) {
    return exchange.send(
        ApiKeys.DESCRIBE_TRANSACTIONS,
        0,
        new DescribeTransactionsRequestData().setTransactionalIds(List.of(ids)));
  }

  private void awaitState(Producer producer, String state) {
    Exchange.until(
        producer.transactionalId() + " to be " + state,
        () ->
            described(producer.transactionalId())
                .transactionStates()
                .getFirst()
                .transactionState()
                .equals(state));
  }

  private void producersOf(String what, int partition) {
    var request = new DescribeProducersRequestData();
    request
        .topics()
        .add(
            new DescribeProducersRequestData.TopicRequest()
                .setName(TOPIC)
                .setPartitionIndexes(List.of(partition)));
    exchange.sendAndRecord(what, ApiKeys.DESCRIBE_PRODUCERS, 0, request);
  }
}
