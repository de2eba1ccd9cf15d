package io.dure.mirror.source;

import io.dure.base.Endpoint;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.Source.OrphanedTransaction;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.wire.WireError;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * One search for open transactions that no coordinator of the source has. The leaders are queried
 * before and after the coordinators, because a transaction may end in between. Confined to the home
 * event loop.
 *
 * <p>Record timestamps are the producers', and a source silently omits denied transactional IDs, so
 * neither alone proves that a transaction hangs.
 */
final class TransactionsQuery {
  private static final int PARTITIONS_PER_REQUEST = 100;
  private static final int CONCURRENT_BROKERS = 4;
  private static final String PERMISSION = "DESCRIBE on the transactional IDs";

  private final SourceRequests requests;
  private final SourceMetadata metadata;
  private final Map<SourcePartition, SourceResult<OrphanedTransaction>> results =
      new LinkedHashMap<>();

  /** The first open transaction of each partition, until a coordinator is found to have it. */
  private final Map<SourcePartition, OrphanedTransaction> open = new LinkedHashMap<>();

  private boolean isChecked = true;

  TransactionsQuery(SourceRequests requests, SourceMetadata metadata) {
    this.requests = requests;
    this.metadata = metadata;
  }

  void run(
      Collection<SourcePartition> partitions,
      Consumer<Map<SourcePartition, SourceResult<OrphanedTransaction>>> done) {
    readLeaders(partitions, open::put)
        .then(
            _ -> Async.each(metadata.brokers().values(), CONCURRENT_BROKERS, this::readCoordinator))
        .then(_ -> readLeaders(open.keySet(), this::confirm))
        .whenDone(_ -> requests.home().execute(() -> done.accept(results)));
  }

  private void confirm(SourcePartition partition, OrphanedTransaction now) {
    OrphanedTransaction before = open.get(partition);
    if (before != null && before.firstOffset() == now.firstOffset()) {
      results.put(partition, new SourceResult.Ok<>(now));
    }
  }

  private Async<Unit> readLeaders(
      Collection<SourcePartition> partitions,
      BiConsumer<SourcePartition, OrphanedTransaction> found) {
    return Async.all(
        metadata.byLeader(partitions).entrySet(),
        led ->
            SourceRequests.inBatches(
                led.getValue(),
                PARTITIONS_PER_REQUEST,
                batch ->
                    send(led.getKey(), ApiKeys.DESCRIBE_PRODUCERS, producersRequest(batch))
                        .accept(it -> onProducers(batch, (DescribeProducersResponseData) it, found))
                        .map(_ -> batch.size()),
                (partition, reason) -> results.put(partition, new SourceResult.Failed<>(reason))));
  }

  private static DescribeProducersRequestData producersRequest(List<SourcePartition> batch) {
    var topics = new LinkedHashMap<String, DescribeProducersRequestData.TopicRequest>();
    for (SourcePartition partition : batch) {
      topics
          .computeIfAbsent(
              partition.topic(), it -> new DescribeProducersRequestData.TopicRequest().setName(it))
          .partitionIndexes()
          .add(partition.index());
    }
    var request = new DescribeProducersRequestData();
    request.topics().addAll(topics.values());
    return request;
  }

  private void onProducers(
      List<SourcePartition> batch,
      DescribeProducersResponseData response,
      BiConsumer<SourcePartition, OrphanedTransaction> found) {
    for (var topic : response.topics()) {
      for (var described : topic.partitions()) {
        var partition = new SourcePartition(topic.name(), described.partitionIndex());
        if (!batch.contains(partition)) {
          continue;
        }
        if (described.errorCode() != WireError.NONE.code()) {
          results.put(partition, SourceErrors.failure(described.errorCode(), "READ on the topic"));
        }
        described.activeProducers().stream()
            .filter(it -> it.currentTxnStartOffset() >= 0)
            .map(it ->
                new OrphanedTransaction(
                    it.producerId(), it.currentTxnStartOffset(), it.lastTimestamp(), isChecked))
            .min(Comparator.comparingLong(OrphanedTransaction::firstOffset))
            .ifPresent(it -> found.accept(partition, it));
      }
    }
  }

  /** Removes the transactions that one broker coordinates. */
  private Async<Unit> readCoordinator(Endpoint broker) {
    List<Long> producers =
        open.values().stream().map(OrphanedTransaction::producerId).distinct().toList();
    if (producers.isEmpty()) {
      return Async.DONE;
    }
    return send(
            broker,
            ApiKeys.LIST_TRANSACTIONS,
            new ListTransactionsRequestData().setProducerIdFilters(producers))
        .map(it -> transactionalIds((ListTransactionsResponseData) it).orElseThrow())
        .then(ids ->
            ids.isEmpty()
                ? Async.DONE
                : send(
                        broker,
                        ApiKeys.DESCRIBE_TRANSACTIONS,
                        new DescribeTransactionsRequestData().setTransactionalIds(ids))
                    .accept(it -> onTransactions((DescribeTransactionsResponseData) it)))
        .orElse(Unit.UNIT, _ -> isChecked = false);
  }

  private static SourceResult<List<String>> transactionalIds(
      ListTransactionsResponseData response) {
    return response.errorCode() == WireError.NONE.code()
        ? new SourceResult.Ok<>(
            response.transactionStates().stream().map(it -> it.transactionalId()).toList())
        : SourceErrors.failure(response.errorCode(), PERMISSION);
  }

  private void onTransactions(DescribeTransactionsResponseData response) {
    for (var transaction : response.transactionStates()) {
      isChecked &= transaction.errorCode() == WireError.NONE.code();
      for (var topic : transaction.topics()) {
        for (int index : topic.partitions()) {
          open.computeIfPresent(
              new SourcePartition(topic.topic(), index),
              (_, it) -> it.producerId() == transaction.producerId() ? null : it);
        }
      }
    }
  }

  private Async<ApiMessage> send(Endpoint broker, ApiKeys api, ApiMessage request) {
    return requests.ask(
        broker,
        new SourceRequests.Query<>(
            api, 0, 0, _ -> request, it -> new SourceResult.Ok<>(it.body())));
  }
}
