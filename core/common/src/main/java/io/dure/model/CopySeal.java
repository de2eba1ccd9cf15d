package io.dure.model;

import java.util.List;
import java.util.Optional;

/**
 * The final state of a partition's copy, recorded by its leader during a promotion or failover.
 * Every record below {@code end} is committed, and the leader copies no further record in this
 * step.
 *
 * @param step the mirror's step in which the partition was sealed. A seal from an earlier step has
 *     no effect
 * @param start the log start offset, which is durable
 * @param end the end (exclusive) of the records from the source. Abort markers may follow
 * @param sourceEnd the source's high watermark when this leader last reached it, if it ever did
 * @param completeAtMs the last wall-clock time at which the copy was known to be complete, or -1
 * @param transactions the first {@value #MAX_TRANSACTIONS} transactions that are open at {@code
 *     end}
 * @param transactionCount the number of transactions that are open at {@code end}
 * @param closed whether the log has no open transaction. In a failover, this becomes true once the
 *     abort markers are committed
 */
public record CopySeal(
    long step,
    long start,
    long end,
    Optional<Long> sourceEnd,
    long completeAtMs,
    List<OpenTransaction> transactions,
    int transactionCount,
    boolean closed) {
  public static final int MAX_TRANSACTIONS = 20;

  /** A copied transaction whose marker has not been copied. */
  public record OpenTransaction(long producerId, short producerEpoch, long firstOffset) {}

  public CopySeal {
    transactions = List.copyOf(transactions);
  }

  public CopySeal asClosed() {
    return new CopySeal(
        step, start, end, sourceEnd, completeAtMs, transactions, transactionCount, true);
  }
}
