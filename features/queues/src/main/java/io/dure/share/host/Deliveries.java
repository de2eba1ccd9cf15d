package io.dure.share.host;

import io.dure.memory.Reservation;
import io.dure.rpc.ShareKey;
import io.dure.runtime.loop.Loop;
import io.dure.share.core.Acknowledgement;
import io.dure.share.core.AcquiredRange;
import io.dure.share.core.ShareError;
import io.dure.wire.WireRecords.Part;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The interface through which request handlers acquire and acknowledge records of the partitions
 * that this node leads. Callable from any thread. The calls of one thread for one partition take
 * effect in order, and those made together share a write to the coordinator. Callbacks run on
 * {@code caller}, never within the call.
 */
public interface Deliveries {
  /**
   * Applies all acknowledgements or none. Completes when they are committed, or with an error
   * within 10 seconds.
   *
   * @param acknowledgements in ascending order, without overlaps
   */
  void acknowledge(
      ShareKey key,
      String memberId,
      List<Acknowledgement> acknowledgements,
      Loop caller,
      Consumer<Optional<ShareError>> done);

  /** Acquires available records. Completes at once, without waiting for records or for a commit. */
  void acquire(ShareKey key, Demand demand, Loop caller, Consumer<Acquisition> done);

  /** Releases a member's records, because its session has ended or has dropped the partition. */
  void release(ShareKey key, String memberId);

  /**
   * The limits of an acquisition.
   *
   * @param maxRecords at least 1; exceeded up to the end of a batch unless {@code isExact}
   * @param rangeRecords the preferred size of a range (BatchSize); ranges end at batch boundaries
   * @param minBytes nothing is acquired until the log has this many bytes from the first available
   *     record; 0 once the fetch has reached its deadline
   * @param maxBytes the maximum size of the batches, which the first batch may exceed
   * @param isFirst whether the response has no records yet
   * @param memory grows by the records that are copied to the heap. The caller must not use it
   *     until the acquisition completes
   * @param onAvailable runs on the caller's loop, at most once, if the result is {@link
   *     Acquisition.None} and another attempt may succeed. It replaces the member's earlier
   *     callback for the partition, and need not be canceled
   */
  record Demand(
      String memberId,
      int maxRecords,
      boolean isExact,
      int rangeRecords,
      int minBytes,
      int maxBytes,
      boolean isFirst,
      Reservation memory,
      Runnable onAvailable) {}

  sealed interface Acquisition {
    /**
     * No record is available now, or the share-partition is being loaded.
     *
     * @param willSignal false if the leader has no memory to remember {@link Demand#onAvailable}
     */
    record None(boolean willSignal) implements Acquisition {}

    /** The next records are suspect, and are acquired only as the first of a response. */
    record Deferred() implements Acquisition {}

    /** The error is one that a client expects for a partition of a ShareFetch response. */
    record Failed(ShareError error) implements Acquisition {}

    /**
     * Locked records, which must not be sent before {@code grant} is confirmed.
     *
     * @param batches the batches that contain the records, in ascending order
     * @param areSuspect whether the response must contain no other records
     */
    record Records(List<Part> batches, List<AcquiredRange> ranges, boolean areSuspect, Grant grant)
        implements Acquisition {}
  }

  /** The permission to send acquired records. Callable from any thread. */
  interface Grant {
    /**
     * Completes with true once the coordinator has confirmed that this leader's state is current.
     * Completes with false, within 10 seconds, if the records must not be sent; they are then no
     * longer locked. Must be called exactly once.
     */
    void awaitConfirmation(Loop caller, Consumer<Boolean> done);

    /** Unlocks records that were not sent, without counting a delivery. */
    void abandon();
  }
}
