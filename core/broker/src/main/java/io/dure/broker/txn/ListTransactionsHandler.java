package io.dure.broker.txn;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.txn.TransactionState;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnResponse;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;

/**
 * ListTransactions (API key 66): lists the transactional IDs that are coordinated by this node,
 * match all filters, and may be described by the client.
 */
public final class ListTransactionsHandler
    implements Handler<ListTransactionsRequestData, ListTransactionsResponseData> {
  private final TxnShards transactions;
  private final Cluster cluster;

  public ListTransactionsHandler(TxnShards transactions, Cluster cluster) {
    this.transactions = transactions;
    this.cluster = cluster;
  }

  @Override
  public void handle(
      ListTransactionsRequestData request,
      RequestContext context,
      Reply<ListTransactionsResponseData> reply) {
    var response =
        new ListTransactionsResponseData()
            .setUnknownStateFilters(
                request.stateFilters().stream()
                    .filter(name -> !TransactionState.isName(name))
                    .toList());
    Optional<Predicate<TxnResponse.Entry>> predicate = filter(request);
    boolean noneMatches =
        !request.stateFilters().isEmpty()
            && response.unknownStateFilters().size() == request.stateFilters().size();
    if (predicate.isEmpty() || noneMatches) {
      WireError error = predicate.isEmpty() ? WireError.INVALID_REGULAR_EXPRESSION : WireError.NONE;
      reply.send(response.setErrorCode(error.code()));
      return;
    }
    List<ListTransactionsResponseData.TransactionState> found = new ArrayList<>();
    var completionCounter =
        new CompletionCounter(() -> reply.send(response.setTransactionStates(found)));
    for (int partition : transactions.localPartitions()) {
      completionCounter.open();
      transactions.submit(
          partition,
          new TxnCommand.ListAll(),
          context.loop(),
          coordinatorReply -> {
            switch (coordinatorReply) {
              case CoordinatorReply.Answered<TxnResponse>(TxnResponse.Listed(var entries)) ->
                  entries.stream()
                      .filter(predicate.get())
                      .filter(each -> isVisible(each.transactionalId(), context.access()))
                      .forEach(e -> found.add(wire(e)));
              case CoordinatorReply.Answered<TxnResponse> _ ->
                  response.setErrorCode(WireError.UNKNOWN_SERVER_ERROR.code());
              case CoordinatorReply.Unavailable<TxnResponse>(WireError error) -> {
                // NOT_COORDINATOR means that the partition has moved; its new coordinator lists
                // these transactions.
                if (error != WireError.NOT_COORDINATOR) {
                  response.setErrorCode(error.code());
                }
              }
            }
            completionCounter.close();
          });
    }
    completionCounter.close();
  }

  private static boolean isVisible(String transactionalId, Access access) {
    return access.allowsQuietly(
        AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, transactionalId);
  }

  /** Returns the combined filter, or empty if the pattern is invalid. */
  private Optional<Predicate<TxnResponse.Entry>> filter(ListTransactionsRequestData request) {
    Set<String> states = new HashSet<>(request.stateFilters());
    Set<Long> producers = new HashSet<>(request.producerIdFilters());
    long nowMs = cluster.wallMs();
    Predicate<TxnResponse.Entry> predicate =
        each ->
            (states.isEmpty() || states.contains(each.transaction().state().text()))
                && (producers.isEmpty() || producers.contains(each.transaction().producerId()))
                && (request.durationFilter() < 0
                    || nowMs - each.transaction().startMs() > request.durationFilter());
    String pattern = request.transactionalIdPattern();
    if (pattern == null || pattern.isEmpty()) {
      return Optional.of(predicate);
    }
    try {
      Pattern compiled = Pattern.compile(pattern);
      return Optional.of(predicate.and(each -> compiled.matches(each.transactionalId())));
    } catch (PatternSyntaxException e) {
      return Optional.empty();
    }
  }

  private static ListTransactionsResponseData.TransactionState wire(TxnResponse.Entry entry) {
    return new ListTransactionsResponseData.TransactionState()
        .setTransactionalId(entry.transactionalId())
        .setProducerId(entry.transaction().producerId())
        .setTransactionState(entry.transaction().state().text());
  }
}
