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
 * Handles transactions on a partition that this node leads: guards their first batch, ends them
 * with markers, and appends coordinator records as part of them. Accessed only from the partition's
 * event loop.
 *
 * <p>The verification guard (KIP-890) accepts a batch that would open a transaction only if the
 * coordinator verified the transaction after {@link #prepare} and no marker for the producer has
 * been appended since. A batch that arrives after its transaction has ended therefore cannot open a
 * hanging transaction.
 */
public final class TransactionalAppends {
  /** The sequence number of all coordinator batches. It is not validated. */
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
   * Determines whether a transactional batch may be appended or its transaction must be verified
   * first.
   *
   * @param epoch the leader epoch known to the caller, or -1
   * @param sequenced whether the writer's batches carry sequence numbers
   */
  public Preparation prepare(int epoch, TxnWriter writer, boolean sequenced) {
    PartitionLog log = host.log();
    ProducerTable producers = log.producers();
    Optional<AppendOutcome.Rejected> rejection =
        appends
            .rejection(0, epoch)
            .or(() -> appends.copyRejection(writer.producerId()))
            .or(() ->
                producers
                    .rejectStaleEpoch(writer.producerId(), writer.producerEpoch())
                    .map(appends::rejected));
    if (rejection.isPresent()) {
      AppendOutcome.Rejected rejected = rejection.get();
      return new Preparation.Rejected(rejected.error(), rejected.reason(), rejected.where());
    }
    if (producers.inTransaction(writer.producerId(), writer.producerEpoch())) {
      return new Preparation.Open();
    }
    if (producers.awaitsMarkerBefore(writer.producerId(), writer.producerEpoch())) {
      return new Preparation.Rejected(
          WireError.CONCURRENT_TRANSACTIONS,
          "the marker of the producer's previous transaction has not been written yet",
          Optional.empty());
    }
    if (sequenced) {
      producers.announce(
          writer.producerId(), writer.producerEpoch(), writer.firstSequence(), writer.ownEpoch());
    }
    return new Preparation.NeedsVerification(
        new VerificationGuard(host.partition().ledEpoch(), log.endOffset()));
  }

  /** Appends a transaction marker; see {@code Partitions#appendMarker} for the parameters. */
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
    Optional<AppendOutcome.Rejected> rejection = appends.rejection(batch.remaining(), leaderEpoch);
    if (rejection.isPresent()) {
      Loop.reply(caller, done, rejection.get());
      return;
    }
    if (appends.copyRejection(marker.producerId()).isPresent()) {
      skipMarker(caller, done);
      return;
    }
    switch (host.log().producers().check(marker)) {
      case ProducerVerdict.Accepted _ -> {
        host.pendingMarkers().appended(host.log().endOffset(), marker);
        var _ = appends.appendNow(batch, deadlineMs, caller, done);
      }
      case ProducerVerdict.Rejected rejected ->
          Loop.reply(caller, done, appends.rejected(rejected));
      case ProducerVerdict.Duplicate _, ProducerVerdict.OldDuplicate _ ->
          throw new IllegalStateException("markers have no sequence"); // see ProducerTable
    }
  }

  /** Like {@link PartitionAppends#appendRecords}, but as part of a producer's transaction. */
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
    Optional<AppendOutcome.Rejected> rejection = rejection(epoch, producerId, producerEpoch, guard);
    if (rejection.isPresent()) {
      done.accept(rejection.get());
      return;
    }
    appends.appendCoordinated(
        appends
            .batchOf(records)
            .buildTransactional(producerId, producerEpoch, COORDINATOR_SEQUENCE),
        done);
  }

  /**
   * Returns the reason why {@link #appendRecords} would currently reject records, or empty if it
   * would append them.
   */
  public Optional<AppendOutcome.Rejected> rejection(
      int epoch, long producerId, short producerEpoch, VerificationGuard guard) {
    if (host.partition().ledEpoch() != epoch) {
      return appends.resigned();
    }
    return appends
        .rejection(0, epoch)
        .or(() ->
            host.log()
                        .producers()
                        .checkCoordinated(producerId, producerEpoch, appends.currentGuard(guard))
                    instanceof ProducerVerdict.Rejected rejected
                ? Optional.of(appends.rejected(rejected, guard))
                : Optional.empty());
  }

  /**
   * Acknowledges the marker of a transaction whose records were all rejected, because writing it
   * would take an offset from a mirror's source. Only a later leader could have accepted them.
   */
  private void skipMarker(Executor caller, Consumer<AppendOutcome> done) {
    host.checkLeadership(confirmed ->
        Loop.reply(
            caller,
            done,
            confirmed
                ? new AppendOutcome.Committed(-1, -1, host.log().startOffset())
                : host.partition()
                    .rejected(WireError.NOT_LEADER_OR_FOLLOWER, "the leader is not confirmed")));
  }
}
