package io.dure.runtime.partition.append;

import io.dure.log.PartitionLog;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerTable;
import io.dure.log.producer.ProducerVerdict;
import io.dure.log.producer.VerificationGuard;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.runtime.partition.api.Partitions.TxnWriter;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaServices;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Transactions on one partition that this node leads: guards their first batch, ends them with
 * markers, and appends coordinators' records as part of them. Accessed only from the partition's
 * event loop.
 *
 * <p>The guard (KIP-890): a batch that would open a transaction here is accepted only if the
 * coordinator confirmed the transaction after {@link #prepare}, and no marker of the producer was
 * appended since. So a batch that arrives after its transaction ended cannot open another
 * transaction, which nothing would end.
 */
public final class TransactionalAppends {
  /** Sequence number of all coordinators' batches. It is not checked. */
  private static final int COORDINATOR_SEQUENCE = 0;

  private final ReplicaHost host;
  private final ReplicaServices services;
  private final PartitionAppends appends;

  public TransactionalAppends(ReplicaHost host, ProducerAdmission admission) {
    this.host = host;
    this.services = host.services();
    this.appends = new PartitionAppends(host, admission);
  }

  /**
   * Says whether a transactional batch may be appended, or its transaction has to be confirmed
   * first.
   *
   * @param epoch the leader epoch that the caller knows, or -1
   * @param sequenced whether the writer's batches carry sequence numbers
   */
  public Preparation prepare(int epoch, TxnWriter writer, boolean sequenced) {
    PartitionLog log = host.log();
    ProducerTable producers = log.producers();
    Optional<AppendOutcome.Refused> refusal =
        appends
            .refusal(0, epoch)
            .or(() ->
                producers
                    .refusalOfOld(writer.producerId(), writer.producerEpoch())
                    .map(appends::refused));
    if (refusal.isPresent()) {
      AppendOutcome.Refused refused = refusal.get();
      return new Preparation.Refused(refused.error(), refused.reason(), refused.where());
    }
    if (producers.inTransaction(writer.producerId(), writer.producerEpoch())) {
      return new Preparation.Open();
    }
    if (producers.awaitsMarkerBefore(writer.producerId(), writer.producerEpoch())) {
      return new Preparation.Refused(
          WireError.CONCURRENT_TRANSACTIONS,
          "the marker of the producer's transaction before is on its way",
          Optional.empty());
    }
    if (sequenced) {
      producers.announce(
          writer.producerId(), writer.producerEpoch(), writer.firstSequence(), writer.ownEpoch());
    }
    return new Preparation.ToConfirm(
        new VerificationGuard(host.partition().ledEpoch(), log.endOffset()));
  }

  /** The parameters are those of {@code Partitions#appendMarker}. */
  public void appendMarker(
      TxnMarker marker,
      int leaderEpoch,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done) {
    if (host.isStepping()) {
      services.loop().execute(() -> appendMarker(marker, leaderEpoch, deadlineMs, caller, done));
      return;
    }
    ByteBuffer batch = ControlBatch.of(marker, services.context().clock().plausibleWallMs());
    Optional<AppendOutcome.Refused> refusal = appends.refusal(batch.remaining(), leaderEpoch);
    if (refusal.isPresent()) {
      Loop.reply(caller, done, refusal.get());
      return;
    }
    switch (host.log().producers().check(marker)) {
      case ProducerVerdict.Accepted _ -> {
        host.pendingMarkers().appended(host.log().endOffset(), marker);
        var _ = appends.appendNow(batch, deadlineMs, caller, done);
      }
      case ProducerVerdict.Refused refused -> Loop.reply(caller, done, appends.refused(refused));
      case ProducerVerdict.Duplicate _, ProducerVerdict.OldDuplicate _ ->
          throw new IllegalStateException("markers have no sequence"); // see ProducerTable
    }
  }

  /** As {@link PartitionAppends#appendRecords}, as part of a producer's transaction. */
  public void appendRecords(
      int epoch,
      long producerId,
      short producerEpoch,
      VerificationGuard guard,
      List<KeyValue> records,
      Consumer<AppendOutcome> done) {
    if (host.isStepping()) {
      services
          .loop()
          .execute(() -> appendRecords(epoch, producerId, producerEpoch, guard, records, done));
      return;
    }
    Optional<AppendOutcome.Refused> refusal = refusal(epoch, producerId, producerEpoch, guard);
    if (refusal.isPresent()) {
      done.accept(refusal.get());
      return;
    }
    appends.appendCoordinated(
        appends
            .batchOf(records)
            .buildTransactional(producerId, producerEpoch, COORDINATOR_SEQUENCE),
        done);
  }

  /** Why {@link #appendRecords} would refuse records now; empty if it would append them. */
  public Optional<AppendOutcome.Refused> refusal(
      int epoch, long producerId, short producerEpoch, VerificationGuard guard) {
    if (host.partition().ledEpoch() != epoch) {
      return appends.resigned();
    }
    return appends
        .refusal(0, epoch)
        .or(() ->
            host.log()
                        .producers()
                        .checkCoordinated(producerId, producerEpoch, appends.inForce(guard))
                    instanceof ProducerVerdict.Refused refused
                ? Optional.of(appends.refused(refused, guard))
                : Optional.empty());
  }
}
