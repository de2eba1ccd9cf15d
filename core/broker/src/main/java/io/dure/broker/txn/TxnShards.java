package io.dure.broker.txn;

import io.dure.base.Clock;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.InternalTopics;
import io.dure.coordinator.CoordinatorCommand;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudgets;
import io.dure.runtime.loop.Loop;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnResponse;
import io.dure.txn.TxnSettings;
import io.dure.wire.WireError;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The transaction coordinators on this node, one for each partition of {@code __transaction_state}
 * that this node leads. Thread-safe.
 */
public final class TxnShards extends Coordinators<TxnCommand, TxnResponse> {

  private final Cluster cluster;
  private final ProducerIds ids;

  public TxnShards(
      Cluster cluster, TxnSettings settings, ProducerIds ids, MemoryBudgets memory, Clock clock) {
    super(
        InternalTopics.TRANSACTIONS,
        cluster,
        clock,
        memory.of(Budget.TRANSACTIONS),
        context -> new TxnCore(settings, cluster, context));
    this.cluster = cluster;
    this.ids = ids;
  }

  /**
   * Replaces CONCURRENT_TRANSACTIONS while this broker is isolated from the controller. Its markers
   * may never be confirmed, and a producer retries that error without looking for a successor.
   */
  @Override
  public <T extends TxnResponse> void submit(
      String id, CoordinatorCommand<T> command, Loop caller, Consumer<CoordinatorReply<T>> done) {
    super.submit(
        id,
        command,
        caller,
        reply ->
            done.accept(
                isConcurrent(reply) && !cluster.isCurrent()
                    ? new CoordinatorReply.Unavailable<>(WireError.NOT_COORDINATOR)
                    : reply));
  }

  private static boolean isConcurrent(CoordinatorReply<?> reply) {
    return switch (reply) {
      case CoordinatorReply.Answered<?>(TxnResponse.ProducerResult result) ->
          result.error() == WireError.CONCURRENT_TRANSACTIONS;
      case CoordinatorReply.Answered<?>(TxnResponse.Partitions partitions) ->
          partitions.errors().containsValue(WireError.CONCURRENT_TRANSACTIONS);
      case CoordinatorReply.Answered<?> _, CoordinatorReply.Unavailable<?> _ -> false;
    };
  }

  /**
   * Like {@link #submit}, for a command that may need a new producer ID. If the coordinator
   * requests one, the command is resubmitted with a new ID.
   */
  void submitWithProducerId(
      String transactionalId,
      Function<OptionalLong, TxnCommand> command,
      Loop caller,
      Consumer<CoordinatorReply<TxnResponse>> done) {
    submit(
        transactionalId,
        command.apply(OptionalLong.empty()),
        caller,
        coordinatorReply -> {
          if (coordinatorReply
              instanceof CoordinatorReply.Answered<TxnResponse>(TxnResponse.NeedsId _)) {
            ids.allocate(caller, id -> resubmit(transactionalId, command, id, caller, done));
          } else {
            done.accept(coordinatorReply);
          }
        });
  }

  private void resubmit(
      String transactionalId,
      Function<OptionalLong, TxnCommand> command,
      OptionalLong id,
      Loop caller,
      Consumer<CoordinatorReply<TxnResponse>> done) {
    if (id.isPresent()) {
      submit(transactionalId, command.apply(id), caller, done);
    } else {
      done.accept(new CoordinatorReply.Unavailable<>(WireError.COORDINATOR_LOAD_IN_PROGRESS));
    }
  }
}
