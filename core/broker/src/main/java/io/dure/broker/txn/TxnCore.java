package io.dure.broker.txn;

import io.dure.base.Moment;
import io.dure.broker.coordinator.CoordinatorCore;
import io.dure.broker.coordinator.CoordinatorHost;
import io.dure.broker.request.Cluster;
import io.dure.coordinator.Decision;
import io.dure.log.format.LogRecord;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.txn.MarkerRequest;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnRecord;
import io.dure.txn.TxnRecordCodec;
import io.dure.txn.TxnResponse;
import io.dure.txn.TxnSettings;
import io.dure.txn.TxnShard;
import io.dure.wire.WireError;

/**
 * Adapts a {@link TxnShard} to its {@link CoordinatorHost}. It encodes and decodes the shard's
 * records, and passes marker requests to a {@link TxnMarkerSender} once the outcome of their
 * transaction is committed. Confined to the partition's event loop.
 */
final class TxnCore implements CoordinatorCore<TxnCommand, TxnResponse> {
  private final TxnShard shard;
  private final TxnMarkerSender markerSender;

  TxnCore(
      TxnSettings settings,
      Cluster cluster,
      CoordinatorHost.CoordinatorContext<TxnCommand> context) {
    this.shard = new TxnShard(settings, context.memory());
    this.markerSender =
        new TxnMarkerSender(
            cluster, context.epoch(), context.log().loop(), context.submitInternal());
  }

  @Override
  public void replay(LogRecord record) {
    if (record.key().isPresent()) {
      TxnRecordCodec.decode(
              CoordinatorCore.bytes(record.key().get()), record.value().map(CoordinatorCore::bytes))
          .ifPresent(shard::apply);
    }
  }

  @Override
  public Decision<KeyValue, TxnResponse, Runnable> resume(Moment now, ClusterImage image) {
    return encoded(shard.resume(now));
  }

  @Override
  public boolean rejectsClient(TxnResponse response) {
    return switch (response) {
      case TxnResponse.ProducerResult given -> isRejection(given.error());
      case TxnResponse.Partitions partitions ->
          partitions.errors().values().stream().anyMatch(TxnCore::isRejection);
      case TxnResponse.NeedsId _,
          TxnResponse.Described _,
          TxnResponse.Listed _,
          TxnResponse.Held _ ->
          false;
    };
  }

  private static boolean isRejection(WireError error) {
    return error != WireError.NONE && error != WireError.CONCURRENT_TRANSACTIONS;
  }

  @Override
  public Decision<KeyValue, TxnResponse, Runnable> decide(
      long ticket, TxnCommand command, Moment now) {
    return encoded(shard.decide(ticket, command, now));
  }

  @Override
  public Decision<KeyValue, TxnResponse, Runnable> tick(Moment now, ClusterImage image) {
    markerSender.tick();
    return encoded(shard.tick(now));
  }

  private Decision<KeyValue, TxnResponse, Runnable> encoded(
      Decision<TxnRecord, TxnResponse, MarkerRequest> decision) {
    return decision.encoded(
        record -> new KeyValue(TxnRecordCodec.key(record), TxnRecordCodec.value(record)),
        markerSender::enqueue);
  }
}
