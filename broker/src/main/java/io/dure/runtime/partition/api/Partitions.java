package io.dure.runtime.partition.api;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.format.LogPosition;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerState;
import io.dure.log.producer.VerificationGuard;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.LogSlice;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The partitions of which this node holds a replica, for request handlers. Callable from any
 * thread. Every call returns at once, and its answer arrives exactly once, through {@code caller}.
 * An event loop that owns the partition and is itself the caller gets the answer in place.
 */
public interface Partitions {
  /**
   * Appends a producer's batches. Answers when they are committed, or refused. The caller must not
   * use the buffer afterwards.
   *
   * @param leaderEpoch the epoch that the client knows, or -1
   * @param guard from {@link #prepareTransactional}, for the first batch of a transaction on the
   *     partition
   * @param deadlineMs monotonic time (see {@link io.dure.base.Clock#nowMs}) at which the append
   *     times out
   */
  void append(
      PartitionId partition,
      ByteBuffer batches,
      int leaderEpoch,
      VerificationGuard guard,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done);

  /** Appends batches that begin no transaction. */
  default void append(
      PartitionId partition,
      ByteBuffer batches,
      int leaderEpoch,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done) {
    append(partition, batches, leaderEpoch, VerificationGuard.NONE, deadlineMs, caller, done);
  }

  /**
   * To be called before a transactional batch is appended. Answers whether its transaction is open
   * on the partition, or the transaction coordinator has to confirm it first (KIP-890).
   */
  void prepareTransactional(
      PartitionId partition, TxnWriter writer, Executor caller, Consumer<Preparation> done);

  /**
   * The producer of a transactional batch.
   *
   * @param firstSequence of the batch that is to be appended
   * @param ownEpoch whether each transaction of this producer has an epoch of its own (transaction
   *     version 2)
   */
  record TxnWriter(long producerId, short producerEpoch, int firstSequence, boolean ownEpoch) {}

  sealed interface Preparation {
    /** The transaction is open: append the batch. */
    record Open() implements Preparation {}

    /** Have the coordinator confirm the transaction, then append the batch with this guard. */
    record ToConfirm(VerificationGuard guard) implements Preparation {}

    /**
     * CONCURRENT_TRANSACTIONS while the marker of the producer's previous transaction is missing.
     */
    record Refused(WireError error, String reason, Optional<Leadership> where)
        implements Preparation {}
  }

  /**
   * Appends the marker that ends a producer's transaction on a partition. Answers when the marker
   * is committed and the coordinator whose state the partition holds, if any, was told. Refuses an
   * outdated marker with TRANSACTION_COORDINATOR_FENCED or INVALID_PRODUCER_EPOCH.
   *
   * @param leaderEpoch the epoch that the coordinator knows, or -1
   */
  void appendMarker(
      PartitionId partition,
      TxnMarker marker,
      int leaderEpoch,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done);

  /** Appends a marker in whichever epoch this node leads. */
  default void appendMarker(
      PartitionId partition,
      TxnMarker marker,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done) {
    appendMarker(partition, marker, -1, deadlineMs, caller, done);
  }

  /** The producers that a replica on this node knows, whether it leads or not. */
  void describeProducers(PartitionId partition, Executor caller, Consumer<ProducersOutcome> done);

  /** All replicas on this node, whether they lead or not, in no order. */
  void copies(Executor caller, Consumer<List<Copy>> done);

  /**
   * A replica on this node's disk.
   *
   * @param sizeBytes of all its segments
   * @param lag records that it knows to be committed and does not hold yet
   */
  record Copy(PartitionId partition, long sizeBytes, long lag) {}

  /**
   * The replicas on this node that are out of use, because the disk failed under them, and those
   * that lack records.
   */
  void failures(Executor caller, Consumer<List<Failure>> done);

  /**
   * A replica that is out of use or lacks records.
   *
   * @param folder within the data folder
   */
  record Failure(PartitionId partition, String folder, String reason) {}

  /**
   * What this node's replica of a partition holds; empty if it has none, or has not opened it yet.
   */
  void holding(PartitionId partition, Executor caller, Consumer<Optional<Holding>> done);

  /**
   * What a replica holds, committed or not. An election chooses the replica with the largest joined
   * epoch, then the largest end.
   *
   * @param joinedEpoch the last epoch that it joined; below 0 if none counts
   * @param lastEpoch of its last record; -1 if it has none
   * @param end offset after the last record (exclusive); -1 if the replica is out of use
   * @param flaw why it may lack records that it acknowledged; empty if it is complete
   */
  record Holding(
      int joinedEpoch,
      int lastEpoch,
      long start,
      long end,
      long sizeBytes,
      Optional<String> flaw) {}

  sealed interface ProducersOutcome {
    record Found(List<ProducerState> producers) implements ProducersOutcome {}

    record Refused(WireError error) implements ProducersOutcome {}
  }

  /** The outcome of an append. */
  sealed interface AppendOutcome {
    /**
     * The records are committed. For a repeated batch of an idempotent producer {@code baseOffset}
     * is that of the first copy.
     */
    record Committed(long baseOffset, long appendTimeMs, long logStart) implements AppendOutcome {}

    /**
     * The request gets an error. The records are not acknowledged, except by
     * DUPLICATE_SEQUENCE_NUMBER, which means that an earlier copy is committed at an unknown
     * offset. {@code where} names the leader if this node does not lead.
     */
    record Refused(WireError error, String reason, Optional<Leadership> where)
        implements AppendOutcome {}
  }

  /** A leader and its epoch, as this node knows them. */
  record Leadership(NodeId leader, int epoch) {}

  /** Reads whole committed batches from {@code offset}. */
  void read(
      PartitionId partition, ReadRequest request, Executor caller, Consumer<ReadOutcome> done);

  /**
   * @param offset first offset wanted (inclusive)
   * @param maxBytes bound of the answer; the first batch is returned whole even if it is larger
   * @param leaderEpoch the epoch that the client knows, or -1
   * @param lastFetchedEpoch the epoch of the client's last record, or -1; the answer says where the
   *     client's log diverges
   * @param isolation whether the client sees records of open and aborted transactions
   * @param near nodes in the client's rack. A follower among them may serve the client; if empty,
   *     only the leader may
   */
  record ReadRequest(
      long offset,
      int maxBytes,
      int leaderEpoch,
      int lastFetchedEpoch,
      Isolation isolation,
      Set<NodeId> near) {
    /** A read that only the leader may serve. */
    public ReadRequest(
        long offset, int maxBytes, int leaderEpoch, int lastFetchedEpoch, Isolation isolation) {
      this(offset, maxBytes, leaderEpoch, lastFetchedEpoch, isolation, Set.of());
    }
  }

  /** Which records of transactions a reader sees. */
  enum Isolation {
    /** All committed records. */
    READ_UNCOMMITTED,
    /**
     * Records below the last stable offset. The answer lists the aborted transactions among them.
     */
    READ_COMMITTED
  }

  /** The outcome of a read. */
  sealed interface ReadOutcome {
    /**
     * The records, possibly none. All lie below {@code highWatermark}, or below {@code lastStable}
     * for {@link Isolation#READ_COMMITTED}.
     *
     * @param aborted transactions of which the slice may hold records, by their first offset; only
     *     for {@link Isolation#READ_COMMITTED}
     */
    record Found(
        LogSlice slice,
        long highWatermark,
        long logStart,
        long lastStable,
        List<AbortedTxn> aborted)
        implements ReadOutcome {}

    /**
     * The client holds records that were never committed here, and has to truncate its log to
     * {@code common} (KIP-595).
     */
    record Diverged(LogPosition common, long highWatermark, long logStart, long lastStable)
        implements ReadOutcome {}

    /** A follower that is in sync and nearer to the client can serve it (KIP-392). */
    record Nearer(NodeId follower, long highWatermark, long logStart, long lastStable)
        implements ReadOutcome {}

    record Refused(WireError error, Optional<Leadership> where, long logStart, long highWatermark)
        implements ReadOutcome {}
  }

  /**
   * Runs {@code wake} once through {@code caller}: when the high watermark (for {@link
   * Isolation#READ_COMMITTED} the last stable offset) is past {@code offset}, or when the
   * leadership of this node changes, or at once if either is true already. Closing the handle
   * removes the watch.
   */
  Watch watch(
      PartitionId partition, long offset, Isolation isolation, Executor caller, Runnable wake);

  interface Watch extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Deletes a partition's records before {@code offset}, or all committed ones if it is -1. Answers
   * when all replicas in sync have done so.
   */
  void deleteRecords(
      PartitionId partition,
      long offset,
      long deadlineMs,
      Executor caller,
      Consumer<DeleteOutcome> done);

  /** The outcome of a deletion. */
  sealed interface DeleteOutcome {
    /** All replicas in sync start at {@code lowWatermark} or later. */
    record Deleted(long lowWatermark) implements DeleteOutcome {}

    record Refused(WireError error, long lowWatermark) implements DeleteOutcome {}
  }

  /** Looks up an offset in a partition that this node leads. */
  void locate(
      PartitionId partition,
      Locate what,
      int leaderEpoch,
      Executor caller,
      Consumer<LocateOutcome> done);

  sealed interface Locate {
    record Earliest() implements Locate {}

    /**
     * The high watermark, or the last stable offset. Refused with OFFSET_NOT_AVAILABLE until the
     * epoch is open.
     */
    record Latest(Isolation isolation) implements Locate {}

    record MaxTimestamp(Isolation isolation) implements Locate {}

    /**
     * The first record with a timestamp at or after {@code timestampMs} that the reader may see.
     */
    record AtTime(long timestampMs, Isolation isolation) implements Locate {}

    /** The end of an epoch at or below the given one (OffsetForLeaderEpoch). */
    record EndOfEpoch(int epoch) implements Locate {}
  }

  sealed interface LocateOutcome {
    /**
     * {@code offset} and {@code timestampMs} are -1 if no record fits. {@code epoch} is that of the
     * record, or -1.
     */
    record Found(long offset, long timestampMs, int epoch) implements LocateOutcome {}

    record Refused(WireError error, Optional<Leadership> where) implements LocateOutcome {}
  }

  /**
   * Registers the listener for all partitions of {@code topicName} that this node leads. It is
   * called on the event loop that owns the partition.
   */
  void listen(String topicName, LeadershipListener listener);

  /**
   * A coordinator that keeps its state in partitions. Called only on the partition's event loop.
   */
  interface LeadershipListener {
    /**
     * This node leads {@code epoch}, and all records before it are committed. The coordinator
     * replays them and then serves requests.
     */
    void opened(PartitionId partition, int epoch, LedPartition log);

    /** This node does not lead any more. The coordinator drops its state. */
    void resigned(PartitionId partition, int epoch);

    /** Called about every 50 ms while this node leads the partition. */
    void tick(PartitionId partition, long nowMs);

    /**
     * A transaction marker that was appended at {@code offset} in this epoch is committed. The node
     * that sent it is answered afterwards. Older markers are part of the replay. A marker that is
     * committed during the replay may be seen twice, so compare offsets.
     */
    default void markerCommitted(PartitionId partition, TxnMarker marker, long offset) {}
  }

  /** A partition that this node leads. Used only on the partition's event loop. */
  interface LedPartition {
    /** The event loop that owns the partition. Work of other threads has to go through it. */
    Executor loop();

    long startOffset();

    /** End (exclusive) of the log, committed or not. */
    long endOffset();

    /**
     * Tells {@code done}, on the partition's event loop, whether no other node led the partition in
     * a later epoch when this method was called; false also if too few replicas answer.
     */
    void checkLeadership(Consumer<Boolean> done);

    /**
     * Whole committed batches, for a replay only, because it waits for the disk. Empty at the end
     * of the log.
     */
    Optional<ByteBuffer> readCommitted(long offset, int maxBytes);

    /** Appends one batch of records. Answers when it is committed or refused. */
    void append(List<KeyValue> records, Consumer<AppendOutcome> done);

    /** As {@link Partitions#prepareTransactional}, for {@link #appendTransactional}. */
    Preparation prepareTransactional(long producerId, short producerEpoch);

    /** Why {@link #appendTransactional} would refuse records now; empty if it would append them. */
    Optional<AppendOutcome.Refused> transactionalRefusal(
        long producerId, short producerEpoch, VerificationGuard guard);

    /**
     * Appends one batch as part of a producer's transaction. It takes effect when a commit marker
     * of that producer follows. It is checked like a producer's own batch, except for its sequence
     * number.
     */
    void appendTransactional(
        long producerId,
        short producerEpoch,
        VerificationGuard guard,
        List<KeyValue> records,
        Consumer<AppendOutcome> done);
  }

  /** Key and value of a record; without a value it is a tombstone. */
  record KeyValue(byte[] key, Optional<byte[]> value) {}
}
