package io.dure.broker.txn;

import io.dure.base.Moment;
import io.dure.broker.coordinator.CoordinatorCore;
import io.dure.broker.coordinator.CoordinatorDecision;
import io.dure.broker.coordinator.CoordinatorHost;
import io.dure.broker.request.Cluster;
import io.dure.log.format.LogRecord;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.txn.TxnAnswer;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnDecision;
import io.dure.txn.TxnRecordCodec;
import io.dure.txn.TxnSettings;
import io.dure.txn.TxnShard;
import io.dure.wire.WireError;
import java.util.List;
import java.util.stream.Stream;

/**
 * Adapts a {@link TxnShard} to its {@link CoordinatorHost}: encodes and decodes its records, and
 * passes marker requests to a {@link TxnMarkerSender} once the outcome of their transaction is
 * committed. Confined to the partition's event loop.
 */
final class TxnCore implements CoordinatorCore<TxnCommand, TxnAnswer> {
  private final TxnShard shard;
  private final TxnMarkerSender courier;

  TxnCore(
      TxnSettings settings,
      Cluster cluster,
      CoordinatorHost.CoordinatorContext<TxnCommand> context) {
    this.shard = new TxnShard(settings, context.memory());
    this.courier =
        new TxnMarkerSender(cluster, context.epoch(), context.log().loop(), context.tell());
  }

  @Override
  public void replay(LogRecord record) {
    if (record.key().isPresent()) {
      TxnRecordCodec.decode(
              CoordinatorHost.bytes(record.key().get()), record.value().map(CoordinatorHost::bytes))
          .ifPresent(shard::apply);
    }
  }

  @Override
  public CoordinatorDecision<TxnAnswer> resume(Moment now, ClusterImage image) {
    return encoded(shard.resume(now));
  }

  @Override
  public boolean rejectsClient(TxnAnswer answer) {
    return switch (answer) {
      case TxnAnswer.Given given -> isRejection(given.error());
      case TxnAnswer.Partitions partitions ->
          partitions.errors().values().stream().anyMatch(TxnCore::isRejection);
      case TxnAnswer.NeedsId _, TxnAnswer.Described _, TxnAnswer.Listed _ -> false;
    };
  }

  private static boolean isRejection(WireError error) {
    return error != WireError.NONE && error != WireError.CONCURRENT_TRANSACTIONS;
  }

  @Override
  public CoordinatorDecision<TxnAnswer> decide(long ticket, TxnCommand command, Moment now) {
    return encoded(shard.decide(ticket, command, now));
  }

  @Override
  public CoordinatorDecision<TxnAnswer> tick(Moment now, ClusterImage image) {
    courier.tick();
    return encoded(shard.tick(now));
  }

  private CoordinatorDecision<TxnAnswer> encoded(TxnDecision decision) {
    return new CoordinatorDecision<>(
        decision.records().stream()
            .map(record -> new KeyValue(TxnRecordCodec.key(record), TxnRecordCodec.value(record)))
            .toList(),
        decision.replies().stream()
            .map(reply -> new CoordinatorDecision.Reply<>(reply.ticket(), reply.answer()))
            .toList(),
        carried(decision));
  }

  private List<Runnable> carried(TxnDecision decision) {
    return decision.orders().isEmpty()
        ? List.of()
        : Stream.<Runnable>of(() -> courier.carry(decision.orders())).toList();
  }
}
