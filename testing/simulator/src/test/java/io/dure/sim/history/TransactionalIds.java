package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.broker.request.InternalTopics;
import io.dure.config.CoordinatorKeys;
import io.dure.runtime.loop.Async;
import io.dure.sim.broker.CompleteBrokers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Which transactional IDs the coordinators must remember and must forget. */
final class TransactionalIds {
  private final Run run;

  /** A time that is not after the last update of each ID. */
  private final Map<String, Long> usedMs = new HashMap<>();

  private final Set<String> remembered = new TreeSet<>();

  /** The time by which each idle ID was seen to have no unfinished transaction. */
  private final Map<String, Long> idleMs = new HashMap<>();

  private int count;

  TransactionalIds(Run run) {
    this.run = run;
  }

  String newId() {
    return "transactions-" + count++;
  }

  Optional<CompleteBrokers.Broker> coordinatorOf(String id) {
    return run.brokers.coordinatorOf(InternalTopics.TRANSACTIONS, id);
  }

  void onIdle(String id, long requestedMs) {
    usedMs.put(id, requestedMs);
    remembered.add(id);
    idleMs.remove(id);
  }

  void onBusy(String id) {
    idleMs.remove(id);
  }

  boolean mayHaveExpired(String id) {
    return run.settings.mayHaveExpired(
        SettingHistory.BROKERS,
        usedMs.get(id),
        it -> it.get(CoordinatorKeys.TRANSACTIONAL_ID_EXPIRATION_MS));
  }

  /** Describes all IDs, while no producer is running. */
  void checkKept() {
    run.complete(
        "the transactional IDs are described", () -> Async.all(remembered, this::describe));
  }

  private Async<?> describe(String id) {
    var request = new DescribeTransactionsRequestData().setTransactionalIds(List.of(id));
    return run.brokers
        .<DescribeTransactionsResponseData>call(coordinatorOf(id), 0, request)
        .accept(response -> {
          var state = response.transactionStates().getFirst();
          if (Run.outcome(state.errorCode(), List.of(Errors.TRANSACTIONAL_ID_NOT_FOUND))
              != Errors.NONE) {
            require(mayHaveExpired(id), "a transactional ID is kept until it expires", () -> id);
            run.events.count(Event.EXPIRED_TRANSACTIONAL_IDS);
            remembered.remove(id);
            idleMs.remove(id);
          } else if (state.transactionState().matches("Empty|Complete.*")) {
            idleMs.putIfAbsent(id, run.wallMs());
          } else {
            idleMs.remove(id);
          }
        });
  }

  /** Names an ID that had expired at the end of a pause. */
  Optional<String> overdue(Pause pause) {
    checkKept();
    long limitMs =
        run.settings
            .latest(SettingHistory.BROKERS)
            .get(CoordinatorKeys.TRANSACTIONAL_ID_EXPIRATION_MS);
    return remembered.stream()
        .filter(id ->
            run.isFrequent(CoordinatorKeys.TRANSACTIONAL_ID_CHECK_MS)
                && idleMs.containsKey(id)
                && pause.untilMs() - idleMs.get(id) > limitMs)
        .findFirst()
        .map(id -> "the transactional ID " + id + " exists");
  }
}
