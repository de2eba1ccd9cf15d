package io.dure.runtime.partition.replica;

import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.durability.CommittedRecordsGuard;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.host.CompletenessReporter;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.replica.FirstWriteQueue.Creates;
import io.dure.runtime.storage.LogDirectory;
import java.util.Optional;

/**
 * Decides when the writes of clients and the messages of other replicas reach a replica, and
 * whether a message must be dropped. Has no state of its own. Accessed only from the partition's
 * event loop.
 */
public final class ReplicaInbox {
  private final ReplicaHost host;
  private final LogDirectory files;
  private final CompletenessReporter completeness;

  ReplicaInbox(ReplicaHost host, LogDirectory files, CompletenessReporter completeness) {
    this.host = host;
    this.files = files;
    this.completeness = completeness;
  }

  /**
   * Runs a client's write when it is its turn: after an election in progress, and after the first
   * writes of other replicas if this one has no files yet.
   *
   * @param sizeBytes the memory that the write retains while queued
   */
  public void submitWrite(int sizeBytes, Runnable write) {
    Creates creates = files.needsCreation() ? Creates.LEADER_FILES : Creates.NOTHING;
    host.services()
        .firstWrites()
        .submit(host, creates, sizeBytes, () -> host.clients().afterLeaderChange(sizeBytes, write));
  }

  /**
   * Handles a message from another replica. Records that do not fit on the disk are dropped, and
   * the leader resends them.
   */
  public void onMessage(NodeId from, ReplicaMessage message) {
    int recordBytes =
        message instanceof ReplicaMessage.Append append ? append.records().sizeBytes() : 0;
    Creates creates =
        recordBytes > 0 && files.needsCreation() ? Creates.FOLLOWER_FILES : Creates.NOTHING;
    host.services().firstWrites().submit(host, creates, recordBytes, () -> receive(from, message));
  }

  private void receive(NodeId from, ReplicaMessage message) {
    if (message instanceof ReplicaMessage.Append append
        && !canStore(append.records().sizeBytes())) {
      return;
    }
    Replica replica = host.replica();
    if (host.isClosed()
        || setAsideIfCommittedRecordsLost(message)
        || host.durability()
            .deferIfEmptying(message, replica.epoch(), () -> receive(from, message))) {
      return;
    }
    boolean wasComplete = !replica.state().isIncomplete();
    long acknowledged = host.acknowledgments();
    host.on(new ReplicaEvent.Received(from, message));
    if (message instanceof ReplicaMessage.Began) {
      host.start().onFollowerBegan(from);
    }
    if (host.acknowledgments() > acknowledged) {
      host.services().onFollowerProgress(from);
    }
    if (wasComplete && replica.state().isIncomplete()) {
      completeness.becameIncomplete();
    }
  }

  /**
   * Returns whether replicated records can be written. Creates the directory beforehand, because a
   * lack of file descriptors during the append would take the replica offline.
   */
  private boolean canStore(int sizeBytes) {
    LoopContext context = host.services().context();
    if (host.isClosed()
        || (!host.partition().isInternal() && !context.diskSpace().acceptsReplication(sizeBytes))) {
      return false;
    }
    try {
      if (sizeBytes > 0) {
        files.create();
      }
      return true;
    } catch (DiskException e) {
      if (!e.isOutOfFiles()) {
        host.writeFailed(e);
      }
      return false;
    }
  }

  /**
   * Sets the log aside if the leader is missing committed records of it. Learners are exempt,
   * because a replica rejoins as a learner after an unclean election.
   */
  private boolean setAsideIfCommittedRecordsLost(ReplicaMessage message) {
    Optional<String> violation =
        host.isLearner()
            ? Optional.empty()
            : CommittedRecordsGuard.violation(
                message, host.replica(), host.durability().storedEnd());
    violation.ifPresent(host::setAside);
    return violation.isPresent();
  }
}
