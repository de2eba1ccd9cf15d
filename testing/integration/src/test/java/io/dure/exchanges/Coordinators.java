package io.dure.exchanges;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Waits until the group and transaction coordinators are ready. Stateless. */
final class Coordinators {
  /**
   * The IDs to probe. There are enough that each of the 50 coordinators almost certainly owns at
   * least one.
   */
  private static final List<String> NAMES =
      IntStream.range(0, 1_000).mapToObj(i -> "probe" + i).toList();

  private Coordinators() {}

  /**
   * Creates the topic that the groups consume and waits until all group coordinators have loaded.
   */
  static GroupRequests prepare(Exchange exchange) {
    if (!Topics.ready(exchange, GroupRequests.TOPIC, 2)) {
      exchange.topic(GroupRequests.TOPIC, 2);
    }
    await(exchange);
    return new GroupRequests(Topics.id(exchange, GroupRequests.TOPIC));
  }

  /** Waits until all group coordinators have loaded. */
  static void await(Exchange exchange) {
    Exchange.until("group coordinators", () -> isFound(exchange) && areLoaded(exchange));
  }

  /** Waits until all transaction coordinators have loaded. */
  static void awaitTransactional(Exchange exchange) {
    var anyone = new FindCoordinatorRequestData().setKey("any").setKeyType((byte) 1);
    var probed = new DescribeTransactionsRequestData().setTransactionalIds(NAMES);
    Exchange.until(
        "transaction coordinators",
        () -> {
          FindCoordinatorResponseData found = exchange.send(ApiKeys.FIND_COORDINATOR, 3, anyone);
          return found.errorCode() == 0
              && exchange
                  .<DescribeTransactionsResponseData>send(ApiKeys.DESCRIBE_TRANSACTIONS, 0, probed)
                  .transactionStates()
                  .stream()
                  .allMatch(each -> each.errorCode() == Errors.TRANSACTIONAL_ID_NOT_FOUND.code());
        });
  }

  private static boolean isFound(Exchange exchange) {
    FindCoordinatorResponseData found =
        exchange.send(ApiKeys.FIND_COORDINATOR, 3, new FindCoordinatorRequestData().setKey("any"));
    return found.errorCode() == 0;
  }

  private static boolean areLoaded(Exchange exchange) {
    DeleteGroupsResponseData probed =
        exchange.send(
            ApiKeys.DELETE_GROUPS, 2, new DeleteGroupsRequestData().setGroupsNames(NAMES));
    return probed.results().stream()
        .allMatch(each -> each.errorCode() == Errors.GROUP_ID_NOT_FOUND.code());
  }
}
