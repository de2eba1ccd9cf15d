package io.dure.sim.mirror;

import io.dure.sim.mirror.SourcePermissions.Permission;
import java.util.List;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;

/**
 * Serves a source broker's requests about transactions. All records count as a day old, as those of
 * an application that processes a backlog do, so only the coordinators show which transactions
 * hang.
 */
record SourceTransactionApis(SourceCluster cluster, SourceBroker broker) {
  private static final long DAY_MS = 86_400_000;

  DescribeProducersResponseData describeProducers(DescribeProducersRequestData request) {
    var response = new DescribeProducersResponseData();
    for (var asked : request.topics()) {
      var topic = new DescribeProducersResponseData.TopicResponse().setName(asked.name());
      response.topics().add(topic);
      for (int index : asked.partitionIndexes()) {
        SourceBroker.Lookup found = broker.find(asked.name(), index, -1, Permission.READ_TOPIC);
        var partition =
            new DescribeProducersResponseData.PartitionResponse()
                .setPartitionIndex(index)
                .setErrorCode(found.error().code());
        topic.partitions().add(partition);
        found
            .log()
            .ifPresent(log ->
                log.transactions()
                    .open()
                    .forEach((id, batches) ->
                        partition
                            .activeProducers()
                            .add(
                                new DescribeProducersResponseData.ProducerState()
                                    .setProducerId(id)
                                    .setLastTimestamp(cluster.wallMs() - DAY_MS)
                                    .setCurrentTxnStartOffset(batches.getFirst().base()))));
      }
    }
    return response;
  }

  /** Every broker coordinates every producer except the hanging one. */
  ListTransactionsResponseData list(ListTransactionsRequestData request) {
    return new ListTransactionsResponseData()
        .setTransactionStates(
            request.producerIdFilters().stream()
                .filter(it -> it != SourceApplications.HANGING_ID)
                .map(it ->
                    new ListTransactionsResponseData.TransactionState()
                        .setTransactionalId(it.toString())
                        .setProducerId(it))
                .toList());
  }

  DescribeTransactionsResponseData describe(DescribeTransactionsRequestData request) {
    var response = new DescribeTransactionsResponseData();
    for (String id : request.transactionalIds()) {
      long producer = Long.parseLong(id);
      var state =
          new DescribeTransactionsResponseData.TransactionState()
              .setTransactionalId(id)
              .setProducerId(producer);
      response.transactionStates().add(state);
      for (SourceTopic topic : cluster.topics.values()) {
        List<Integer> open =
            topic.logs.stream()
                .filter(it -> it.transactions().open().containsKey(producer))
                .map(topic.logs::indexOf)
                .toList();
        state
            .topics()
            .add(
                new DescribeTransactionsResponseData.TopicData()
                    .setTopic(topic.name)
                    .setPartitions(open));
      }
    }
    cluster.coverage.count(Coverage.Case.EXAMINED_TRANSACTIONS);
    return response;
  }
}
