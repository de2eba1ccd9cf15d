package io.dure.txn;

import io.dure.base.Check;
import io.dure.coordinator.ProducerRef;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;

/**
 * The state of one transactional ID. Immutable; each method that returns a transaction is one of
 * these transitions:
 *
 * <pre>
 *   Empty ──▶ Ongoing ──▶ PrepareCommit ──▶ CompleteCommit ─┐
 *     ▲          ▲   └──▶ PrepareAbort  ──▶ CompleteAbort  ─┤
 *     └ init ────┴──────────────────────────────────────────┘
 * </pre>
 *
 * <p>In version 2, an abort is also allowed from Empty and from both Complete states, because the
 * producer may have sent writes that have not reached the coordinator yet.
 *
 * @param producerId the current producer ID
 * @param previousProducerId the producer ID before the last transition, or -1. It identifies a
 *     retry from a producer that was given a new ID because its epochs were exhausted.
 * @param nextProducerId the producer ID that replaces the current one once the markers are written,
 *     or -1
 * @param epoch the producer's epoch; in a Prepare state, the epoch of the markers
 * @param lastEpoch the producer's epoch before it requested the current one, or -1. It identifies a
 *     retry. Unlike Kafka, Dure preserves it when the coordinator moves.
 * @param partitions the partitions that contain, or may contain, records of the transaction
 * @param startMs the start time of the transaction in milliseconds since the Unix epoch, or -1
 * @param updateMs the time of the last transition in milliseconds since the Unix epoch
 * @param clientVersion the transaction version that the client used: 0 or 2
 */
public record Transaction(
    long producerId,
    long previousProducerId,
    long nextProducerId,
    short epoch,
    short lastEpoch,
    int timeoutMs,
    TransactionState state,
    Set<NamedPartition> partitions,
    long startMs,
    long updateMs,
    short clientVersion) {
  static final long NO_ID = -1;
  static final short NO_EPOCH = -1;
  static final short VERSION_2 = 2;

  /**
   * The highest epoch. It is never given to a client, so that a producer with the next lower epoch
   * can still be fenced.
   */
  private static final short MAX_EPOCH = Short.MAX_VALUE;

  public Transaction {
    partitions = Set.copyOf(partitions);
  }

  static boolean isExhausted(short epoch) {
    return epoch >= MAX_EPOCH - 1;
  }

  ProducerRef producer() {
    return new ProducerRef(producerId, epoch);
  }

  /** Returns the producer ID and epoch that are valid once the markers are written. */
  ProducerRef successor() {
    return nextProducerId == NO_ID ? producer() : new ProducerRef(nextProducerId, (short) 0);
  }

  /**
   * Returns whether the current epoch belongs to no client, because the producer was fenced and has
   * not been replaced.
   */
  boolean isOrphaned() {
    return successor().epoch() == MAX_EPOCH;
  }

  /**
   * Returns the time at which the transaction times out, in milliseconds since the Unix epoch,
   * assuming that the wall clock is not adjusted.
   */
  long expiryMs() {
    return startMs + timeoutMs;
  }

  /**
   * Returns whether the producer's transaction was aborted after its timeout, and no other producer
   * has taken the transactional ID since.
   */
  boolean hasTimedOut(ProducerRef producer) {
    return hasTimedOut()
        && producerId == producer.id()
        && epoch == producer.epoch() + 1
        && !isOrphaned();
  }

  /** Returns whether the last transaction was aborted after its timeout. */
  boolean hasTimedOut() {
    return (state == TransactionState.PREPARE_ABORT || state == TransactionState.COMPLETE_ABORT)
        && updateMs >= expiryMs();
  }

  boolean isIdle() {
    return state != TransactionState.ONGOING && !state.isEnding();
  }

  /**
   * Returns whether the epoch proves a second producer or transaction. The transactions of older
   * clients do not change it.
   */
  boolean isReused() {
    return epoch > (clientVersion >= VERSION_2 ? 1 : 0)
        || (previousProducerId != NO_ID && previousProducerId != producerId);
  }

  // ---- producer initialization

  static Transaction fresh(long producerId, int timeoutMs, long wallMs) {
    return new Transaction(
        producerId,
        NO_ID,
        NO_ID,
        (short) 0,
        NO_EPOCH,
        timeoutMs,
        TransactionState.EMPTY,
        Set.of(),
        -1,
        wallMs,
        (short) 0);
  }

  /** Returns the state with a bumped epoch. */
  Transaction bumped(short newLastEpoch, int newTimeoutMs, long wallMs) {
    Check.that(!isExhausted(epoch), "cannot bump exhausted producer epoch %d", epoch);
    return emptied(producerId, (short) (epoch + 1), newLastEpoch, newTimeoutMs, wallMs);
  }

  /** Returns the state with a new producer ID, for when the old ID is exhausted or outdated. */
  Transaction rotated(long newProducerId, short newLastEpoch, int newTimeoutMs, long wallMs) {
    return emptied(newProducerId, (short) 0, newLastEpoch, newTimeoutMs, wallMs);
  }

  private Transaction emptied(
      long newId, short newEpoch, short newLastEpoch, int newTimeoutMs, long wallMs) {
    return new Transaction(
        newId,
        producerId,
        NO_ID,
        newEpoch,
        newLastEpoch,
        newTimeoutMs,
        TransactionState.EMPTY,
        Set.of(),
        -1,
        wallMs,
        clientVersion);
  }

  // ---- adding partitions

  Transaction withPartitionsAdded(Set<NamedPartition> added, short version, long wallMs) {
    var all = new HashSet<>(partitions);
    // Partitions of the same topic share one name string, even if they were added by separate
    // requests.
    var names = new HashMap<String, String>();
    partitions.forEach(each -> names.putIfAbsent(each.topic(), each.topic()));
    for (NamedPartition each : added) {
      all.add(new NamedPartition(names.computeIfAbsent(each.topic(), t -> t), each.partition()));
    }
    return new Transaction(
        producerId,
        producerId,
        NO_ID,
        epoch,
        lastEpoch,
        timeoutMs,
        TransactionState.ONGOING,
        all,
        state == TransactionState.ONGOING ? startMs : wallMs,
        wallMs,
        version);
  }

  // ---- ending the transaction

  /** Prepares the commit or abort without bumping the epoch, as older clients expect. */
  Transaction prepared(boolean commit, long wallMs) {
    return prepared(commit, epoch, lastEpoch, NO_ID, (short) 0, wallMs);
  }

  /**
   * Prepares the commit or abort in version 2, in which every transaction has its own epoch.
   *
   * @param next the producer ID to continue with, or -1 if the epochs are not exhausted
   */
  Transaction preparedAndBumped(boolean commit, long next, long wallMs) {
    return prepared(commit, (short) (epoch + 1), epoch, next, VERSION_2, wallMs);
  }

  /**
   * Aborts a timed-out transaction as if its producer had requested the abort. If the producer
   * aborts later, it receives the new epoch and continues. If the epochs are exhausted, the
   * producer is fenced.
   */
  Transaction timedOut(long wallMs) {
    long atMs = Math.max(wallMs, expiryMs());
    return isExhausted(epoch) ? fencedAndAborted(atMs) : preparedAndBumped(false, NO_ID, atMs);
  }

  /**
   * Aborts the transaction and fences its producer, which is being replaced. The epoch is bumped by
   * two, so that a request from the fenced producer cannot be mistaken for a retry.
   */
  Transaction fencedAndAborted(long wallMs) {
    short fence = (short) Math.min(epoch + 1, MAX_EPOCH);
    short marker = (short) Math.min(fence + 1, MAX_EPOCH);
    return prepared(false, marker, fence, NO_ID, VERSION_2, wallMs);
  }

  private Transaction prepared(
      boolean commit, short newEpoch, short newLastEpoch, long next, short version, long wallMs) {
    return new Transaction(
        producerId,
        producerId,
        next,
        newEpoch,
        newLastEpoch,
        timeoutMs,
        commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT,
        partitions,
        state == TransactionState.ONGOING ? startMs : wallMs,
        wallMs,
        version);
  }

  /** Completes the transaction once all markers are written. */
  Transaction completed(long wallMs) {
    Check.that(state.isEnding(), "cannot complete a transaction in state %s", state);
    ProducerRef successor = successor();
    return new Transaction(
        successor.id(),
        producerId,
        NO_ID,
        successor.epoch(),
        lastEpoch,
        timeoutMs,
        state == TransactionState.PREPARE_COMMIT
            ? TransactionState.COMPLETE_COMMIT
            : TransactionState.COMPLETE_ABORT,
        Set.of(),
        startMs,
        Math.max(updateMs, wallMs),
        clientVersion);
  }
}
