package io.dure.exchanges;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Waits for a broker's background work to finish so that responses do not depend on timing. Waits
 * for the coordinators only once, before the first request that needs them. Not thread-safe.
 */
final class Settling {
  /** Requests to which the controller responds before all brokers have applied the change. */
  private static final Set<ApiKeys> CHANGES =
      EnumSet.of(
          ApiKeys.CREATE_TOPICS,
          ApiKeys.DELETE_TOPICS,
          ApiKeys.CREATE_PARTITIONS,
          ApiKeys.ALTER_CONFIGS,
          ApiKeys.INCREMENTAL_ALTER_CONFIGS,
          ApiKeys.CREATE_ACLS,
          ApiKeys.DELETE_ACLS,
          ApiKeys.ALTER_CLIENT_QUOTAS,
          ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
          ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
          ApiKeys.UPDATE_FEATURES);

  private static final Set<ApiKeys> GROUP_APIS =
      EnumSet.of(
          ApiKeys.FIND_COORDINATOR,
          ApiKeys.OFFSET_COMMIT,
          ApiKeys.OFFSET_FETCH,
          ApiKeys.OFFSET_DELETE,
          ApiKeys.JOIN_GROUP,
          ApiKeys.SYNC_GROUP,
          ApiKeys.HEARTBEAT,
          ApiKeys.LEAVE_GROUP,
          ApiKeys.LIST_GROUPS,
          ApiKeys.DESCRIBE_GROUPS,
          ApiKeys.DELETE_GROUPS,
          ApiKeys.CONSUMER_GROUP_HEARTBEAT,
          ApiKeys.CONSUMER_GROUP_DESCRIBE,
          ApiKeys.SHARE_GROUP_HEARTBEAT,
          ApiKeys.SHARE_GROUP_DESCRIBE,
          ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
          ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
          ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
          ApiKeys.STREAMS_GROUP_HEARTBEAT,
          ApiKeys.STREAMS_GROUP_DESCRIBE,
          ApiKeys.TXN_OFFSET_COMMIT);

  private static final Set<ApiKeys> TRANSACTION_APIS =
      EnumSet.of(
          ApiKeys.FIND_COORDINATOR,
          ApiKeys.INIT_PRODUCER_ID,
          ApiKeys.ADD_PARTITIONS_TO_TXN,
          ApiKeys.ADD_OFFSETS_TO_TXN,
          ApiKeys.END_TXN,
          ApiKeys.LIST_TRANSACTIONS,
          ApiKeys.DESCRIBE_TRANSACTIONS);

  private static final String LAST = "known-when-all-before-it-is";

  private final Exchange exchange;
  private boolean haveGroups;
  private boolean haveTransactions;

  Settling(Exchange exchange) {
    this.exchange = exchange;
  }

  void before(ApiKeys api) {
    if (GROUP_APIS.contains(api) && !haveGroups) {
      Coordinators.await(exchange);
      haveGroups = true;
    }
    if (TRANSACTION_APIS.contains(api) && !haveTransactions) {
      Coordinators.awaitTransactional(exchange);
      Producer.init(exchange, null); // also wait for producer IDs
      haveTransactions = true;
    }
  }

  void after(ApiKeys api) {
    if (CHANGES.contains(api)) {
      // Brokers apply changes in order, so a broker that has this topic has applied all earlier
      // changes.
      exchange.topic(LAST, 1);
      exchange.send(
          ApiKeys.DELETE_TOPICS,
          5,
          new DeleteTopicsRequestData().setTimeoutMs(10_000).setTopicNames(List.of(LAST)));
      Exchange.until("the topic to be deleted", () -> !Topics.exists(exchange, LAST));
    } else if (api == ApiKeys.END_TXN) {
      Exchange.until("markers to be written", this::areTransactionsComplete);
    }
  }

  void awaitTopics(List<String> names) {
    names.forEach(name -> Exchange.until(name + " to exist", () -> Topics.exists(exchange, name)));
    after(ApiKeys.CREATE_TOPICS);
  }

  private boolean areTransactionsComplete() {
    ListTransactionsResponseData ending =
        exchange.send(
            ApiKeys.LIST_TRANSACTIONS,
            0,
            new ListTransactionsRequestData()
                .setStateFilters(List.of("PrepareCommit", "PrepareAbort")));
    return ending.transactionStates().isEmpty();
  }
}
