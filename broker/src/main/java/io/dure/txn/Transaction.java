package io.dure.txn;

import io.dure.base.Check;
import io.dure.coordinator.ProducerRef;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;

/**
 * The state of one transactional id. Immutable; each method that returns a transaction is a step of
 *
 * <pre>
 *   Empty ──▶ Ongoing ──▶ PrepareCommit ──▶ CompleteCommit ─┐
 *     ▲          ▲   └──▶ PrepareAbort  ──▶ CompleteAbort  ─┤
 *     └ init ────┴──────────────────────────────────────────┘
 * </pre>
 *
 * <p>In version 2 an id can also be aborted from Empty and from both Complete states, as the
 * producer may have sent writes that have not reached the coordinator yet.
 *
 * @param producerId the current producer id
 * @param previousProducerId the producer id before the last step, or -1. It identifies a repeated
 *     request of a producer that got a new id because its epochs were used up.
 * @param nextProducerId the producer id that replaces the current one when the markers are written,
 *     or -1
 * @param epoch the producer's epoch; in a Prepare state the epoch of the markers
 * @param lastEpoch the producer's epoch before it requested the current one, or -1. It identifies a
 *     repeated request. Kafka does not store it when the coordinator moves; Dure does.
 * @param partitions the partitions that have, or may have, records of the transaction
 * @param startMs when the transaction began, in milliseconds since 1970, or -1
 * @param updateMs time of the last step, in milliseconds since 1970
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
   * The highest epoch. No client gets it, so that a producer with the epoch below it can still be
   * fenced.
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

  /** The producer id and epoch that are valid once the markers are written. */
  ProducerRef successor() {
    return nextProducerId == NO_ID ? producer() : new ProducerRef(nextProducerId, (short) 0);
  }

  /**
   * Whether the current epoch belongs to no client: the producer was fenced, and no other has
   * replaced it.
   */
  boolean isOrphaned() {
    return successor().epoch() == MAX_EPOCH;
  }

  /**
   * The time at which the transaction is aborted, in milliseconds since 1970, unless the wall clock
   * is set meanwhile.
   */
  long expiryMs() {
    return startMs + timeoutMs;
  }

  /** Whether the last step came after the expiry time. */
  boolean lastedTooLong() {
    return updateMs >= expiryMs();
  }

  // ---- a producer registers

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

  /** The next epoch. */
  Transaction bumped(short newLastEpoch, int newTimeoutMs, long wallMs) {
    Check.that(!isExhausted(epoch), "no epoch after %d to hand out", epoch);
    return emptied(producerId, (short) (epoch + 1), newLastEpoch, newTimeoutMs, wallMs);
  }

  /** A new producer id, because the epochs of the old one are used up. */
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

  // ---- partitions join

  Transaction joinedBy(Set<NamedPartition> added, short version, long wallMs) {
    var all = new HashSet<>(partitions);
    // Partitions of one topic share its name, although each may come in a request of its own.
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

  // ---- the transaction ends

  /** Decides the outcome as older clients expect it: the epoch stays. */
  Transaction prepared(boolean commit, long wallMs) {
    return prepared(commit, epoch, lastEpoch, NO_ID, (short) 0, wallMs);
  }

  /**
   * Decides the outcome in version 2, in which every transaction has its own epoch.
   *
   * @param next the producer id to continue with, or -1 while epochs are left
   */
  Transaction preparedAndBumped(boolean commit, long next, long wallMs) {
    return prepared(commit, (short) (epoch + 1), epoch, next, VERSION_2, wallMs);
  }

  /**
   * Aborts the transaction after its timeout, as if its producer had requested that. When the
   * producer does so later, it gets the new epoch and continues. If no epoch is left, the producer
   * is fenced.
   */
  Transaction timedOut(long wallMs) {
    long atMs = Math.max(wallMs, expiryMs());
    return isExhausted(epoch) ? fencedAndAborted(atMs) : preparedAndBumped(false, NO_ID, atMs);
  }

  /**
   * Aborts the transaction and fences its producer, as another one replaces it. The epoch rises by
   * two, so that a request of the fenced producer has too low an epoch to be taken for a
   * repetition.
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
    Check.that(state.isEnding(), "completed from %s", state);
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
