package io.dure.runtime.partition.append;

import io.dure.base.DiskException;
import io.dure.base.TopicId;
import io.dure.log.AppendInfo;
import io.dure.log.AppendOrigin;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.BatchFormat;
import io.dure.log.producer.ProducerVerdict;
import io.dure.log.producer.VerificationGuard;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicOwner;
import io.dure.metadata.TopicOwner.Action;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Batch;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.runtime.partition.replica.PartitionState;
import io.dure.runtime.partition.replica.PendingAppends.PendingAppend;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaServices;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Handles producer and coordinator appends to a partition that this node leads: validates a batch,
 * writes it to the log, and parks the request in {@code PendingAppends} until the batch is
 * committed. Accessed only from the partition's event loop.
 */
public final class PartitionAppends {
  /** The commit timeout for a coordinator's append. */
  static final long COORDINATOR_WAIT_MS = 10_000;

  static final String NO_SPACE =
      "too many replicas are unreachable, low on disk space or have too many open files; records will be"
          + " accepted again when resources are available";

  private static final AppendOutcome OLD_DUPLICATE =
      new AppendOutcome.Rejected(
          WireError.DUPLICATE_SEQUENCE_NUMBER,
          "the batch is already committed; its offset is no longer known",
          Optional.empty());

  private final ReplicaHost host;
  private final ReplicaServices services;
  private final ProducerAdmission admission;
  private final PartitionState partition;
  private final GroupCommitLog groupCommitLog;

  public PartitionAppends(ReplicaHost host, ProducerAdmission admission) {
    this.host = host;
    this.services = host.services();
    this.admission = admission;
    this.partition = host.partition();
    this.groupCommitLog = host.groupCommitLog();
  }

  /** Appends a producer's batch whose turn has come. Its outcome arrives on this event loop. */
  public void append(Batch batch) {
    ByteBuffer batches = batch.bytes();
    VerificationGuard guard = batch.guard();
    long deadlineMs = batch.deadlineMs();
    Executor caller = services.loop();
    Consumer<AppendOutcome> done = batch.done();
    Optional<AppendOutcome.Rejected> rejection =
        rejection(batches.remaining(), batch.leaderEpoch());
    if (rejection.isEmpty()) {
      rejection = copyRejection(BatchFormat.producerId(batches, batches.position()));
    }
    if (rejection.isPresent()) {
      admission.onRejected(batches);
      Loop.reply(caller, done, rejection.get());
      return;
    }
    switch (groupCommitLog.log().producers().check(batches, currentGuard(guard))) {
      case ProducerVerdict.Accepted _ -> {
        Optional<AppendOutcome.Rejected> objection =
            batch.objection().or(() -> admission.repeatedRejection(host.id(), batches));
        if (objection.isPresent()) {
          object(batch, objection.get());
        } else {
          appendIfAdmitted(batches, deadlineMs, caller, done);
        }
      }
      case ProducerVerdict.Duplicate duplicate ->
          replyToDuplicate(duplicate, deadlineMs, caller, done);
      case ProducerVerdict.OldDuplicate(long endOffset) ->
          replyWhenCommitted(endOffset, OLD_DUPLICATE, deadlineMs, caller, done);
      case ProducerVerdict.Rejected rejected
          when rejected.reason() == ProducerVerdict.Reason.OUT_OF_ORDER_SEQUENCE_NUMBER ->
          rejectIfConfirmed(batch, rejected(rejected));
      case ProducerVerdict.Rejected rejected -> Loop.reply(caller, done, rejected(rejected, guard));
    }
  }

  /** Applies an objection to a batch that this log lacks. */
  private void object(Batch batch, AppendOutcome.Rejected objection) {
    admission.onRejected(batch.bytes());
    if (objection.error() != WireError.INVALID_RECORD) {
      batch.done().accept(objection);
      return;
    }
    admission.onInvalid(host.id(), batch.bytes());
    rejectIfConfirmed(batch, objection);
  }

  /**
   * Sends a rejection after which a client gives the batch up, or sends it as a new one. No other
   * log may then have the batch, or those before it: a later leader may have stored them, and until
   * this epoch is open, an election can still choose the log of a former one.
   */
  private void rejectIfConfirmed(Batch batch, AppendOutcome.Rejected rejection) {
    int epoch = partition.ledEpoch();
    boolean isOpen = partition.isOpened();
    host.checkLeadership(isLeader -> {
      if (isLeader && isOpen && !host.isClosed() && partition.ledEpoch() == epoch) {
        batch.done().accept(rejection);
      } else {
        batch
            .done()
            .accept(
                partition.rejected(WireError.NOT_ENOUGH_REPLICAS, "the leader is not confirmed"));
      }
    });
  }

  private Optional<String> spaceRejection(int sizeBytes) {
    long replicatedBytes = (long) sizeBytes * partition.image().replicas().size();
    return partition.enoughDiskSpace(sizeBytes)
        ? services
            .teamStorage()
            .admit(services.metadata().image(), host.id().topic(), replicatedBytes)
        : Optional.of(NO_SPACE);
  }

  private void appendIfAdmitted(
      ByteBuffer batches, long deadlineMs, Executor caller, Consumer<AppendOutcome> done) {
    int sizeBytes = batches.remaining();
    Optional<String> noSpace = spaceRejection(sizeBytes);
    if (noSpace.isPresent()) {
      // This is the Kafka disk error that clients retry, after refreshing their metadata.
      admission.onRejected(batches);
      Loop.reply(caller, done, partition.rejected(WireError.KAFKA_STORAGE_ERROR, noSpace.get()));
      return;
    }
    Optional<String> rejection =
        admission.rejection(host.id(), host.topicName(), groupCommitLog.log().producers(), batches);
    if (rejection.isPresent()) {
      // All clients retry this error, without a metadata request.
      Loop.reply(caller, done, partition.rejected(WireError.NOT_ENOUGH_REPLICAS, rejection.get()));
      return;
    }
    appendNow(batches, deadlineMs, caller, done)
        .ifPresent(info ->
            services
                .traffic()
                .appended(host.id().topic(), info.endOffset() - info.baseOffset(), sizeBytes));
  }

  /**
   * Returns the guard if it belongs to this node's current leader epoch, and otherwise the empty
   * guard.
   */
  VerificationGuard currentGuard(VerificationGuard guard) {
    return guard.leaderEpoch() == partition.ledEpoch() ? guard : VerificationGuard.NONE;
  }

  /**
   * Maps the rejection of a batch that was submitted with {@code guard}. If the coordinator has
   * verified the transaction, a new leader epoch or a marker has only invalidated that
   * verification; the transaction may still be open. The client then gets a retriable error, and
   * its retry is verified again.
   */
  AppendOutcome.Rejected rejected(ProducerVerdict.Rejected rejected, VerificationGuard guard) {
    boolean verified = !guard.equals(VerificationGuard.NONE);
    return verified && rejected.reason() == ProducerVerdict.Reason.INVALID_TXN_STATE
        ? partition.rejected(
            WireError.NOT_ENOUGH_REPLICAS,
            "the transaction must be verified again with its coordinator")
        : rejected(rejected);
  }

  AppendOutcome.Rejected rejected(ProducerVerdict.Rejected rejected) {
    WireError error =
        switch (rejected.reason()) {
          case INVALID_PRODUCER_EPOCH -> WireError.INVALID_PRODUCER_EPOCH;
          case OUT_OF_ORDER_SEQUENCE_NUMBER -> WireError.OUT_OF_ORDER_SEQUENCE_NUMBER;
          case INVALID_TXN_STATE -> WireError.INVALID_TXN_STATE;
          case TRANSACTION_COORDINATOR_FENCED -> WireError.TRANSACTION_COORDINATOR_FENCED;
        };
    long logStart =
        services.metadata().image().backup().remoteOf(host.id()).logStart(host.log().startOffset());
    return new AppendOutcome.Rejected(error, rejected.text(), Optional.empty(), logStart);
  }

  /**
   * Returns the reason why this node cannot currently append {@code sizeBytes} bytes, regardless of
   * their content, or empty if it can.
   *
   * @param leaderEpoch the leader epoch known to the sender, or -1
   */
  Optional<AppendOutcome.Rejected> rejection(int sizeBytes, int leaderEpoch) {
    if (!partition.leads()) {
      return Optional.of(
          partition.rejected(
              WireError.NOT_LEADER_OR_FOLLOWER, "this broker is not the leader for the partition"));
    }
    int ledEpoch = partition.ledEpoch();
    if (leaderEpoch >= 0 && leaderEpoch != ledEpoch) {
      return Optional.of(
          partition.rejected(
              leaderEpoch < ledEpoch
                  ? WireError.FENCED_LEADER_EPOCH
                  : WireError.UNKNOWN_LEADER_EPOCH,
              "the current leader epoch is " + ledEpoch));
    }
    if (!partition.enoughReachable()) {
      // Only the first error makes clients look for a new leader. A node that is partitioned from
      // the majority cannot know whether a new leader exists.
      return Optional.of(
          partition.rejected(
              services.metadata().isMinority()
                  ? WireError.NOT_LEADER_OR_FOLLOWER
                  : WireError.NOT_ENOUGH_REPLICAS,
              "too few replicas are reachable to commit the batch"));
    }
    if (!services.waitingBytes().fitsOrIsEmpty(sizeBytes)) {
      return Optional.of(
          partition.rejected(
              WireError.REQUEST_TIMED_OUT, "too much data is already waiting to be committed"));
    }
    return Optional.empty();
  }

  /** Returns why a producer must not write to a copied topic, or to that of the registry. */
  Optional<AppendOutcome.Rejected> copyRejection(long producerId) {
    ClusterImage image = services.metadata().image();
    TopicId topic = host.id().topic();
    if (image.topic(topic).isEmpty()) {
      // The restrictions have been erased with the topic, but this loop has not closed the replica
      // yet.
      return Optional.of(
          partition.rejected(WireError.UNKNOWN_TOPIC_OR_PARTITION, "the topic has been deleted"));
    }
    // A write that arrived before a takeover must not follow the registry's replay of the log.
    boolean isRegistry = TopicOwner.of(image, topic) == TopicOwner.REGISTRY;
    var owned = (isRegistry ? Action.PRODUCE : Action.APPEND).rejection(image, topic);
    if (owned.isPresent()) {
      return Optional.of(partition.rejected(owned.get().error(), owned.get().reason()));
    }
    return image.mirrors().mayClash(topic, producerId) || image.backup().mayClash(topic, producerId)
        ? Optional.of(
            partition.rejected(
                WireError.POLICY_VIOLATION,
                "The topic was copied from another cluster or a backup, where producer ID %d may have been used. Restart the producer, so that it gets a new ID."
                    .formatted(producerId)))
        : Optional.empty();
  }

  /**
   * Writes validated batches to the log. {@code done} receives the outcome once they are committed.
   * If the disk failed or a file could not be opened, rejects the append and returns empty.
   */
  Optional<AppendInfo> appendNow(
      ByteBuffer batches, long deadlineMs, Executor caller, Consumer<AppendOutcome> done) {
    long sinceNs = services.context().clock().nowNs();
    AppendInfo info;
    try {
      info = write(batches, AppendOrigin.LOCAL);
    } catch (DiskException e) {
      admission.onRejected(batches);
      Loop.reply(caller, done, rejected(e));
      return Optional.empty();
    }
    awaitCommit(info, sinceNs, deadlineMs, caller, done);
    return Optional.of(info);
  }

  /** Returns the rejection for a failed write. Rethrows the exception if the disk is full. */
  AppendOutcome.Rejected rejected(DiskException failure) {
    if (failure.isFull()) {
      throw failure; // the node stops
    }
    return partition.rejected(
        WireError.KAFKA_STORAGE_ERROR,
        (failure.isTransient() ? "temporary storage error: " : "the disk failed: ")
            + failure.getMessage());
  }

  /** Starts to replicate written batches. {@code done} receives the outcome of their commit. */
  void awaitCommit(
      AppendInfo info,
      long sinceNs,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done) {
    host.clients()
        .appends()
        .add(
            new PendingAppend(
                info.endOffset(),
                info.records().sizeBytes(),
                sinceNs,
                deadlineMs,
                new AppendOutcome.Committed(
                    info.baseOffset(), info.appendTimeMs(), groupCommitLog.log().startOffset()),
                caller,
                done));
    host.onAppended(info.endOffset());
  }

  /**
   * Writes to the log. If a segment cannot be rolled because of too many open files, the log is
   * left unchanged.
   *
   * @throws DiskException if the batches were not written; if the disk failed, this replica is
   *     taken offline
   */
  AppendInfo write(ByteBuffer batches, AppendOrigin origin) {
    try {
      boolean hasFollowers = partition.image().members().size() > 1;
      AppendInfo info =
          groupCommitLog.appendAsLeader(batches, partition.ledEpoch(), hasFollowers, origin);
      host.load().recordWrite(info.records().sizeBytes());
      return info;
    } catch (DiskException e) {
      if (!e.isOutOfFiles()) {
        host.writeFailed(e);
      }
      throw e;
    } catch (RuntimeException e) {
      throw services.context().failed(host.id(), e);
    }
  }

  /**
   * Responds to a duplicate batch from an idempotent producer. The batch is already in the log, so
   * it is acknowledged once the original is committed.
   */
  private void replyToDuplicate(
      ProducerVerdict.Duplicate duplicate,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done) {
    AppendOutcome.Committed response =
        new AppendOutcome.Committed(duplicate.baseOffset(), -1, groupCommitLog.log().startOffset());
    replyWhenCommitted(duplicate.endOffset(), response, deadlineMs, caller, done);
  }

  /** Sends {@code response} when everything below {@code endOffset} (exclusive) is committed. */
  private void replyWhenCommitted(
      long endOffset,
      AppendOutcome response,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done) {
    if (endOffset <= partition.highWatermark()) {
      Loop.reply(caller, done, response);
    } else {
      host.clients()
          .appends()
          .addDuplicate(new PendingAppend(endOffset, 0, 0, deadlineMs, response, caller, done));
    }
  }

  /**
   * Appends a coordinator's records. They are rejected if this node no longer leads {@code epoch},
   * the epoch in which the coordinator generated them.
   */
  public void appendRecords(int epoch, List<KeyValue> records, Consumer<AppendOutcome> done) {
    if (host.isStepping()) {
      services.loop().execute(() -> appendRecords(epoch, records, done));
      return;
    }
    ByteBuffer bytes = batchOf(records).build();
    Optional<AppendOutcome.Rejected> rejection =
        partition.ledEpoch() == epoch ? rejection(bytes.remaining(), epoch) : resigned();
    if (rejection.isPresent()) {
      done.accept(rejection.get());
      return;
    }
    appendCoordinated(bytes, done);
  }

  /** Returns the rejection for a coordinator's records whose epoch this node no longer leads. */
  Optional<AppendOutcome.Rejected> resigned() {
    return Optional.of(
        partition.rejected(
            WireError.NOT_LEADER_OR_FOLLOWER,
            "leadership changed after the records were generated"));
  }

  /** Writes a coordinator's validated batch. */
  void appendCoordinated(ByteBuffer batch, Consumer<AppendOutcome> done) {
    long deadlineMs = services.context().clock().nowMs() + COORDINATOR_WAIT_MS;
    appendNow(batch, deadlineMs, services.loop(), done);
  }

  BatchBuilder batchOf(List<KeyValue> records) {
    long wallMs = services.context().clock().plausibleWallMs();
    var batch = new BatchBuilder();
    for (KeyValue record : records) {
      batch.add(Optional.of(record.key()), record.value(), wallMs);
    }
    return batch;
  }
}
