package io.dure.runtime.partition.append;

import io.dure.base.DiskException;
import io.dure.log.AppendInfo;
import io.dure.log.format.BatchBuilder;
import io.dure.log.producer.ProducerVerdict;
import io.dure.log.producer.VerificationGuard;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.runtime.partition.replica.PartitionState;
import io.dure.runtime.partition.replica.PendingAppends.Waiting;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaServices;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Appends of producers and coordinators to one partition that this node leads: checks a batch,
 * writes it to the log, and has its request wait in {@code PendingAppends} until the batch is
 * committed. Accessed only from the partition's event loop.
 */
public final class PartitionAppends {
  /** How long an append of a coordinator may wait until it is committed. */
  static final long COORDINATOR_WAIT_MS = 10_000;

  private static final String NO_ROOM =
      "the disks of too many replicas are nearly full, or they have too many files open; records"
          + " are taken again when there is room";

  private static final AppendOutcome OLD_DUPLICATE =
      new AppendOutcome.Refused(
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

  /** Appends batches of a producer; the parameters are those of {@code Partitions#append}. */
  public void append(
      ByteBuffer batches,
      int leaderEpoch,
      VerificationGuard guard,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done) {
    if (host.isStepping()) {
      // A response callback called this method. The effects of the current event come first.
      services.loop().execute(() -> append(batches, leaderEpoch, guard, deadlineMs, caller, done));
      return;
    }
    int sizeBytes = batches.remaining();
    Optional<AppendOutcome.Refused> refusal = refusal(sizeBytes, leaderEpoch);
    if (refusal.isPresent()) {
      services.metrics().refuse();
      Loop.reply(caller, done, refusal.get());
      return;
    }
    switch (groupCommitLog.log().producers().check(batches, inForce(guard))) {
      case ProducerVerdict.Accepted _ when !partition.enoughDiskSpace(sizeBytes) -> {
        // Of Kafka's errors about disks this is the one that clients retry, after they have asked
        // for the leader.
        services.metrics().refuse();
        Loop.reply(caller, done, partition.refused(WireError.KAFKA_STORAGE_ERROR, NO_ROOM));
      }
      case ProducerVerdict.Accepted _ -> appendIfAdmitted(batches, deadlineMs, caller, done);
      case ProducerVerdict.Duplicate duplicate -> repeat(duplicate, deadlineMs, caller, done);
      case ProducerVerdict.OldDuplicate(long endOffset) ->
          replyWhenCommitted(endOffset, OLD_DUPLICATE, deadlineMs, caller, done);
      case ProducerVerdict.Refused refused -> {
        services.metrics().refuse();
        Loop.reply(caller, done, refused(refused, guard));
      }
    }
  }

  private void appendIfAdmitted(
      ByteBuffer batches, long deadlineMs, Executor caller, Consumer<AppendOutcome> done) {
    Optional<String> rejection =
        admission.rejection(host.id(), host.topicName(), groupCommitLog.log().producers(), batches);
    if (rejection.isPresent()) {
      // All clients retry this error, without a metadata request.
      services.metrics().refuse();
      Loop.reply(caller, done, partition.refused(WireError.NOT_ENOUGH_REPLICAS, rejection.get()));
      return;
    }
    int sizeBytes = batches.remaining();
    appendNow(batches, deadlineMs, caller, done)
        .ifPresent(
            info -> services.metrics().appended(info.endOffset() - info.baseOffset(), sizeBytes));
  }

  /** The guard if it is of the epoch that this node leads now, or else none. */
  VerificationGuard inForce(VerificationGuard guard) {
    return guard.leaderEpoch() == partition.ledEpoch() ? guard : VerificationGuard.NONE;
  }

  /**
   * Maps the rejection of a batch that came with {@code guard}. If the coordinator has verified the
   * transaction, a new leader epoch or a marker has only invalidated that verification; the
   * transaction may still be open. The client then gets a retriable error, and its retry is
   * verified again.
   */
  AppendOutcome.Refused refused(ProducerVerdict.Refused refused, VerificationGuard guard) {
    boolean verified = !guard.equals(VerificationGuard.NONE);
    return verified && refused.reason() == ProducerVerdict.Reason.INVALID_TXN_STATE
        ? partition.refused(
            WireError.NOT_ENOUGH_REPLICAS,
            "the transaction must be verified again with its coordinator")
        : refused(refused);
  }

  AppendOutcome.Refused refused(ProducerVerdict.Refused refused) {
    WireError error =
        switch (refused.reason()) {
          case INVALID_PRODUCER_EPOCH -> WireError.INVALID_PRODUCER_EPOCH;
          case OUT_OF_ORDER_SEQUENCE_NUMBER -> WireError.OUT_OF_ORDER_SEQUENCE_NUMBER;
          case INVALID_TXN_STATE -> WireError.INVALID_TXN_STATE;
          case TRANSACTION_COORDINATOR_FENCED -> WireError.TRANSACTION_COORDINATOR_FENCED;
        };
    return partition.refused(error, refused.text());
  }

  /**
   * Why this node cannot append {@code sizeBytes} now, whatever they hold; empty if it can.
   *
   * @param leaderEpoch the epoch that the sender knows, or -1
   */
  Optional<AppendOutcome.Refused> refusal(int sizeBytes, int leaderEpoch) {
    if (!partition.leads()) {
      return Optional.of(
          partition.refused(
              WireError.NOT_LEADER_OR_FOLLOWER, "this node does not lead the partition"));
    }
    int ledEpoch = partition.ledEpoch();
    if (leaderEpoch >= 0 && leaderEpoch != ledEpoch) {
      return Optional.of(
          partition.refused(
              leaderEpoch < ledEpoch
                  ? WireError.FENCED_LEADER_EPOCH
                  : WireError.UNKNOWN_LEADER_EPOCH,
              "the epoch here is " + ledEpoch));
    }
    if (!partition.enoughReachable()) {
      // Clients look for another leader upon the first error only. A node that is cut off from the
      // majority does not know whether there is one.
      return Optional.of(
          partition.refused(
              services.metadata().isMinority()
                  ? WireError.NOT_LEADER_OR_FOLLOWER
                  : WireError.NOT_ENOUGH_REPLICAS,
              "too few replicas are within reach to commit it"));
    }
    if (!services.waitingBytes().allows(sizeBytes)) {
      return Optional.of(
          partition.refused(
              WireError.REQUEST_TIMED_OUT, "too much is waiting to be committed already"));
    }
    return Optional.empty();
  }

  /**
   * Writes checked batches to the log. {@code done} gets the outcome when they are committed.
   * Returns nothing, after a refusal, if the disk failed or no file could be opened.
   */
  Optional<AppendInfo> appendNow(
      ByteBuffer batches, long deadlineMs, Executor caller, Consumer<AppendOutcome> done) {
    int sizeBytes = batches.remaining();
    long sinceNs = services.context().clock().nowNs();
    AppendInfo info;
    try {
      info = write(batches);
    } catch (DiskException e) {
      if (e.isFull()) {
        throw e; // the node stops
      }
      Loop.reply(
          caller,
          done,
          partition.refused(
              WireError.KAFKA_STORAGE_ERROR,
              (e.passes() ? "not now: " : "the disk failed: ") + e.getMessage()));
      return Optional.empty();
    }
    host.clients()
        .appends()
        .add(
            new Waiting(
                info.endOffset(),
                sizeBytes,
                sinceNs,
                deadlineMs,
                new AppendOutcome.Committed(
                    info.baseOffset(), info.appendTimeMs(), groupCommitLog.log().startOffset()),
                caller,
                done));
    host.onAppended(info.endOffset());
    return Optional.of(info);
  }

  /**
   * Writes to the log. If the process has too many files open to begin a segment, the log stays as
   * it was.
   *
   * @throws DiskException if the batches are not written; if the disk failed, this replica is out
   *     of use from now on
   */
  private AppendInfo write(ByteBuffer batches) {
    try {
      boolean hasFollowers = partition.image().members().size() > 1;
      AppendInfo info = groupCommitLog.appendAsLeader(batches, partition.ledEpoch(), hasFollowers);
      host.load().took(info.records().sizeBytes());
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
   * Answers a repeated batch of an idempotent producer. The log holds it already, so it is
   * acknowledged when the first copy is committed.
   */
  private void repeat(
      ProducerVerdict.Duplicate duplicate,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done) {
    AppendOutcome.Committed answer =
        new AppendOutcome.Committed(duplicate.baseOffset(), -1, groupCommitLog.log().startOffset());
    replyWhenCommitted(duplicate.endOffset(), answer, deadlineMs, caller, done);
  }

  /** Sends {@code answer} when everything below {@code endOffset} (exclusive) is committed. */
  private void replyWhenCommitted(
      long endOffset,
      AppendOutcome answer,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done) {
    if (endOffset <= partition.highWatermark()) {
      Loop.reply(caller, done, answer);
    } else {
      host.clients()
          .appends()
          .addRepeated(new Waiting(endOffset, 0, 0, deadlineMs, answer, caller, done));
    }
  }

  /**
   * Appends records of a coordinator. They are refused if this node does not lead {@code epoch} any
   * more, the epoch in which the coordinator decided them.
   */
  public void appendRecords(int epoch, List<KeyValue> records, Consumer<AppendOutcome> done) {
    if (host.isStepping()) {
      services.loop().execute(() -> appendRecords(epoch, records, done));
      return;
    }
    ByteBuffer bytes = batchOf(records).build();
    Optional<AppendOutcome.Refused> refusal =
        partition.ledEpoch() == epoch ? refusal(bytes.remaining(), epoch) : resigned();
    if (refusal.isPresent()) {
      done.accept(refusal.get());
      return;
    }
    appendCoordinated(bytes, done);
  }

  /** The refusal of a coordinator's records if this node does not lead their epoch any more. */
  Optional<AppendOutcome.Refused> resigned() {
    return Optional.of(
        partition.refused(WireError.NOT_LEADER_OR_FOLLOWER, "resigned since it was decided"));
  }

  /** Writes a checked batch of a coordinator. */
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
