package io.dure.broker.txn;

import io.dure.base.Clock;
import io.dure.base.MemoryShare;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.InternalTopics;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.MemoryAccounts;
import io.dure.runtime.loop.ShareReporter;
import io.dure.txn.TxnAnswer;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnSettings;
import io.dure.wire.WireError;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The transaction coordinators of this node: one for each partition of {@code __transaction_state}
 * that this node leads. Callable from any thread.
 */
public final class TxnShards extends Coordinators<TxnCommand, TxnAnswer> {
  private static final String ADVICE =
      "Each partition has an equal part of the share. New transactional ids are rejected with"
          + " POLICY_VIOLATION, and then additional partitions of transactions. Reuse"
          + " transactional ids, lower transactional.id.expiration.ms, or give all brokers a"
          + " larger heap.";

  private final ProducerIds ids;

  public TxnShards(
      Cluster cluster, TxnSettings settings, ProducerIds ids, MemoryAccounts memory, Clock clock) {
    super(
        InternalTopics.TRANSACTIONS,
        cluster,
        clock,
        new ShareReporter(memory, MemoryShare.TRANSACTIONS, clock, ADVICE),
        context -> new TxnCore(settings, cluster, context));
    this.ids = ids;
  }

  /**
   * Like {@link #submit}, for a command that may need a new producer id: if the coordinator answers
   * so, the command is submitted again with one.
   */
  void submitWithProducerId(
      String transactionalId,
      Function<OptionalLong, TxnCommand> command,
      Loop caller,
      Consumer<CoordinatorReply<TxnAnswer>> done) {
    submit(
        transactionalId,
        command.apply(OptionalLong.empty()),
        caller,
        coordinatorReply -> {
          if (coordinatorReply
              instanceof CoordinatorReply.Answered<TxnAnswer>(TxnAnswer.NeedsId _)) {
            ids.take(caller, id -> again(transactionalId, command, id, caller, done));
          } else {
            done.accept(coordinatorReply);
          }
        });
  }

  private void again(
      String transactionalId,
      Function<OptionalLong, TxnCommand> command,
      OptionalLong id,
      Loop caller,
      Consumer<CoordinatorReply<TxnAnswer>> done) {
    if (id.isPresent()) {
      submit(transactionalId, command.apply(id), caller, done);
    } else {
      done.accept(new CoordinatorReply.Unavailable<>(WireError.COORDINATOR_LOAD_IN_PROGRESS));
    }
  }
}
