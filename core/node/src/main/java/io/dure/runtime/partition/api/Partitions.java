package io.dure.runtime.partition.api;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.format.LogPosition;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerState;
import io.dure.log.producer.VerificationGuard;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.LogSlice;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.model.Traffic;
import io.dure.rpc.CorruptRange;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.ReadLane;
import io.dure.wire.WireError;
import io.dure.writes.WriteQueue;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The interface through which request handlers access the partitions with a replica on this node.
 * Callable from any thread. Every call returns immediately, and its result is delivered exactly
 * once on {@code caller}. If the caller is the event loop that owns the partition, the result is
 * delivered inline.
 */
public interface Partitions {
  /**
   * A producer's records for one partition.
   *
   * @param bytes the caller must not use the buffer afterwards
   * @param leaderEpoch the leader epoch known to the client, or -1
   * @param guard the guard from {@link #prepareTransactional}, for the first batch of a transaction
   *     on the partition
   * @param origin present for a client's batch without a producer ID, whose retry a leader could
   *     not recognize. A planned change of leader neither rejects such a batch nor changes its
   *     place among those of its producer, because a former leader forwards it
   * @param objection present if the contents of an idempotent producer's batch must not be
   *     appended. It is the outcome unless the log already has the batch, whose retry must still
   *     succeed
   * @param deadlineMs the monotonic time (see {@link io.dure.base.Clock#nowMs}) at which the append
   *     times out
   * @param done receives the outcome when the records are committed or rejected
   */
  record Batch(
      PartitionId partition,
      ByteBuffer bytes,
      int leaderEpoch,
      VerificationGuard guard,
      Optional<WriteQueue.Origin> origin,
      Optional<AppendOutcome.Rejected> objection,
      long deadlineMs,
      Consumer<AppendOutcome> done) {
    public Batch withDone(Consumer<AppendOutcome> other) {
      return new Batch(partition, bytes, leaderEpoch, guard, origin, objection, deadlineMs, other);
    }
  }

  /** Appends the batches of one request. An outcome may wait for those of the other batches. */
  void append(List<Batch> batches, Executor caller);

  /** Appends one {@link Batch} that is never forwarded. */
  default void append(
      PartitionId partition,
      ByteBuffer batches,
      int leaderEpoch,
      VerificationGuard guard,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done) {
    var batch =
        new Batch(
            partition,
            batches,
            leaderEpoch,
            guard,
            Optional.empty(),
            Optional.empty(),
            deadlineMs,
            done);
    append(List.of(batch), caller);
  }

  /** Appends batches that do not begin a transaction. */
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
   * Determines whether a transaction is already open on the partition or must first be verified by
   * the transaction coordinator (KIP-890). Must be called before a transactional batch is appended.
   */
  void prepareTransactional(
      PartitionId partition, TxnWriter writer, Executor caller, Consumer<Preparation> done);

  /**
   * The producer of a transactional batch.
   *
   * @param firstSequence the first sequence number of the batch to append
   * @param ownEpoch whether the producer epoch is bumped for each transaction (transaction version
   *     2)
   */
  record TxnWriter(long producerId, short producerEpoch, int firstSequence, boolean ownEpoch) {}

  sealed interface Preparation {
    /** The transaction is open, and the batch can be appended. */
    record Open() implements Preparation {}

    /** The coordinator must verify the transaction before the batch is appended with this guard. */
    record NeedsVerification(VerificationGuard guard) implements Preparation {}

    /**
     * The batch is rejected, with CONCURRENT_TRANSACTIONS while the marker of the producer's
     * previous transaction is missing.
     */
    record Rejected(WireError error, String reason, Optional<Leadership> where)
        implements Preparation {}
  }

  /**
   * Appends the marker that ends a producer's transaction on a partition. Completes when the marker
   * is committed and the coordinator that stores its state in the partition, if any, has been
   * notified. Rejects a stale marker with TRANSACTION_COORDINATOR_FENCED or INVALID_PRODUCER_EPOCH.
   *
   * @param leaderEpoch the leader epoch known to the coordinator, or -1
   */
  void appendMarker(
      PartitionId partition,
      TxnMarker marker,
      int leaderEpoch,
      long deadlineMs,
      Executor caller,
      Consumer<AppendOutcome> done);

  /** Describes the producers known to the local replica, whether it is the leader or a follower. */
  void describeProducers(PartitionId partition, Executor caller, Consumer<ProducersOutcome> done);

  /** Lists all leader and follower replicas on this node, in no particular order. */
  void listReplicas(Executor caller, Consumer<List<LocalReplica>> done);

  /**
   * A replica on this node's disk.
   *
   * @param sizeBytes the total size of its segments
   * @param hiddenBytes the part of that size below the log start offset, if a team's limit applies
   * @param lag the number of records that it knows to be committed but has not yet replicated
   */
  record LocalReplica(PartitionId partition, long sizeBytes, long hiddenBytes, long lag) {}

  /** Counts the batches of a response that is sent to a consumer. */
  void countFetched(PartitionId partition, long bytes);

  /** Returns the traffic of each topic on this node. It may include topics that were deleted. */
  Map<TopicId, Traffic> traffic();

  /**
   * Lists the replicas on this node that are offline after a disk failure or are missing records.
   * The latter omit deleted topics, which no command can recover until they are restored.
   */
  void failures(Executor caller, Consumer<List<Failure>> done);

  /**
   * A replica that is offline or is missing records.
   *
   * @param directory its directory within the data directory
   * @param corruptRanges empty unless they are all that the replica lacks
   */
  record Failure(
      PartitionId partition, String directory, String reason, List<CorruptRange> corruptRanges) {
    public Failure(PartitionId partition, String directory, String reason) {
      this(partition, directory, reason, List.of());
    }
  }

  /**
   * Starts to replace the leader's corrupt ranges within these offsets without their records,
   * unless another replica has them. The result is the reason for a rejection.
   *
   * @param end exclusive
   */
  void giveUp(
      PartitionId partition, long from, long end, Executor caller, Consumer<Optional<String>> done);

  /**
   * Describes the log of the local replica of a partition. The result is empty if there is no such
   * replica or it has not been opened yet.
   */
  void describeLog(PartitionId partition, Executor caller, Consumer<Optional<LogSummary>> done);

  /**
   * A summary of a replica's log, including uncommitted records. An election chooses the replica
   * with the highest joined epoch, then the highest end offset.
   *
   * @param joinedEpoch the last epoch that it joined; negative if no epoch is valid
   * @param lastEpoch the epoch of its last record, or -1 if the log is empty
   * @param end the log end offset (exclusive), or -1 if the replica is offline
   * @param flaw the reason why it may be missing acknowledged records; empty if it is complete
   */
  record LogSummary(
      int joinedEpoch,
      int lastEpoch,
      long start,
      long end,
      long sizeBytes,
      Optional<String> flaw) {}

  sealed interface ProducersOutcome {
    record Found(List<ProducerState> producers) implements ProducersOutcome {}

    record Rejected(WireError error) implements ProducersOutcome {}
  }

  /** The outcome of an append. */
  sealed interface AppendOutcome {
    /**
     * The records are committed. For a duplicate batch from an idempotent producer, {@code
     * baseOffset} is that of the original batch.
     */
    record Committed(long baseOffset, long appendTimeMs, long logStart) implements AppendOutcome {}

    /**
     * The request failed. The records are not acknowledged, except with DUPLICATE_SEQUENCE_NUMBER,
     * which means that the original batch is committed at an unknown offset. {@code where} contains
     * the leader if this node is not the leader.
     *
     * @param logStart the log start offset if the producer's state caused the error, or -1.
     *     franz-go compares it with its last offset to tell retention from data loss.
     */
    record Rejected(WireError error, String reason, Optional<Leadership> where, long logStart)
        implements AppendOutcome {
      public Rejected(WireError error, String reason, Optional<Leadership> where) {
        this(error, reason, where, -1);
      }

      /** Returns the outcome for a partition that has no open replica on this node. */
      public static Rejected noReplica(ClusterImage image, PartitionId partition) {
        Optional<PartitionImage> known = image.forClients().partition(partition);
        return new Rejected(
            known.isPresent()
                ? WireError.NOT_LEADER_OR_FOLLOWER
                : WireError.UNKNOWN_TOPIC_OR_PARTITION,
            "this broker does not host a replica of the partition",
            known.flatMap(Leadership::of));
      }
    }
  }

  /** A leader and its epoch, as known to this node. */
  record Leadership(NodeId leader, int epoch) {
    /** Returns the leader that the controller has appointed, if there is one. */
    public static Optional<Leadership> of(PartitionImage partition) {
      return partition.leader().map(leader -> new Leadership(leader, partition.epoch()));
    }
  }

  /** Returns the event loop that owns a partition, whether or not this node has a replica. */
  Loop loopOf(PartitionId partition);

  /**
   * Returns the log of a partition that this node leads in an open epoch. Unlike the other methods,
   * it must be called on the partition's event loop.
   */
  Optional<LeaderLog> leaderLog(PartitionId partition);

  /** Like {@link #leaderLog}, for the backup. A topic that is being restored has only this log. */
  Optional<BackupLog> backupLog(PartitionId partition);

  /** Provides the remote records of tiered topics. Must be called before clients are served. */
  void setRemoteLogs(RemoteLogs logs);

  /** Returns the interface through which mirrors and restores write. */
  CopiedLogs copiedLogs();

  /**
   * Makes a call such as {@link #read} for each part of a request, with one task for each event
   * loop. The results that a loop has in one turn also return in one task.
   *
   * @param call runs on the loop of the part's partition. It receives the executor to use in place
   *     of {@code caller}
   */
  default <T> void forEachOnItsLoop(
      List<T> parts,
      Function<T, PartitionId> partitionOf,
      Executor caller,
      BiConsumer<T, Executor> call) {
    parts.forEach(part -> call.accept(part, caller));
  }

  /** Reads complete committed batches starting at {@code offset}. */
  void read(
      PartitionId partition, ReadRequest request, Executor caller, Consumer<ReadOutcome> done);

  /** Starts the load that a later {@link #read} of local records will need, if any. */
  void readAhead(PartitionId partition, long offset, int maxBytes, ReadLane lane);

  ReadShares readShares();

  /**
   * The parameters of a read.
   *
   * @param offset the first offset to read (inclusive)
   * @param maxBytes the maximum response size; the first batch is returned in full even if it is
   *     larger
   * @param leaderEpoch the leader epoch known to the client, or -1
   * @param lastFetchedEpoch the epoch of the client's last record, or -1; the response reports
   *     where the client's log diverges
   * @param isolation whether the client sees records of open and aborted transactions
   * @param near the nodes in the client's rack. A follower among them may serve the client; if
   *     empty, only the leader may
   * @param mayLoad if false, the read finds no records where they would have to be loaded
   */
  record ReadRequest(
      long offset,
      int maxBytes,
      int leaderEpoch,
      int lastFetchedEpoch,
      Isolation isolation,
      Set<NodeId> near,
      ReadLane lane,
      boolean mayLoad) {
    /** The {@code maxBytes} of a read that finds no records, and needs no disk. */
    public static final int OFFSETS_ONLY = -1;

    /** Creates a read that only the leader may serve. */
    public ReadRequest(
        long offset, int maxBytes, int leaderEpoch, int lastFetchedEpoch, Isolation isolation) {
      this(
          offset,
          maxBytes,
          leaderEpoch,
          lastFetchedEpoch,
          isolation,
          Set.of(),
          new ReadLane(),
          true);
    }
  }

  /** The isolation level of a read. */
  enum Isolation {
    /** All committed records. */
    READ_UNCOMMITTED,
    /**
     * Records below the last stable offset. The response lists the aborted transactions among them.
     */
    READ_COMMITTED
  }

  /** The outcome of a read. */
  sealed interface ReadOutcome {
    /** The outcome of a read at a position that the log has. */
    sealed interface InLog extends ReadOutcome {}

    /**
     * The records read, possibly none. All are below {@code highWatermark}, or below {@code
     * lastStable} for {@link Isolation#READ_COMMITTED}.
     *
     * @param aborted the aborted transactions that may have records in the slice, ordered by first
     *     offset; only for {@link Isolation#READ_COMMITTED}
     */
    record Found(
        LogSlice slice,
        long highWatermark,
        long logStart,
        long lastStable,
        List<AbortedTxn> aborted)
        implements InLog {}

    /**
     * The records are on their way into memory, and the read must be repeated. After {@link #read},
     * a {@link #watch} of {@code offset} says when.
     *
     * @param isRemote whether they come from tiered storage, and not from the disk
     */
    record Loading(
        long offset, boolean isRemote, long highWatermark, long logStart, long lastStable)
        implements InLog {}

    /**
     * The client has records that were never committed here, and must truncate its log to {@code
     * common} (KIP-595).
     */
    record Diverged(LogPosition common, long highWatermark, long logStart, long lastStable)
        implements ReadOutcome {}

    /** The client should fetch from a closer in-sync follower (KIP-392). */
    record PreferredReplica(NodeId follower, long highWatermark, long logStart, long lastStable)
        implements ReadOutcome {}

    record Rejected(WireError error, Optional<Leadership> where, long logStart, long highWatermark)
        implements ReadOutcome {}
  }

  /**
   * Runs {@code wake} once on {@code caller} when the high watermark (the last stable offset for
   * {@link Isolation#READ_COMMITTED}) passes {@code offset} or this node's leadership changes, or
   * immediately if either has already happened. Closing the handle removes the watch.
   */
  Watch watch(
      PartitionId partition, long offset, Isolation isolation, Executor caller, Runnable wake);

  interface Watch extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Deletes a partition's records below {@code offset}, or all committed records if it is -1.
   * Completes when all in-sync replicas have deleted them.
   */
  void deleteRecords(
      PartitionId partition,
      long offset,
      long deadlineMs,
      Executor caller,
      Consumer<DeleteOutcome> done);

  /** The outcome of a deletion. */
  sealed interface DeleteOutcome {
    /** The log start offset of all in-sync replicas is at least {@code lowWatermark}. */
    record Deleted(long lowWatermark) implements DeleteOutcome {}

    record Rejected(WireError error, long lowWatermark) implements DeleteOutcome {}
  }

  /** Looks up an offset in a partition that this node leads. */
  default void locate(
      PartitionId partition,
      Locate what,
      int leaderEpoch,
      Executor caller,
      Consumer<LocateOutcome> done) {
    locate(partition, what, leaderEpoch, new ReadLane(), caller, done);
  }

  /** Performs one of the lookups of a request, which share a lane. */
  void locate(
      PartitionId partition,
      Locate what,
      int leaderEpoch,
      ReadLane lane,
      Executor caller,
      Consumer<LocateOutcome> done);

  /** Returns whether the disk has time for a produce request now, and counts the request if so. */
  boolean tryAdmitWrite(int sizeBytes);

  sealed interface Locate {
    record Earliest() implements Locate {}

    /** The first offset on the leader's disk. */
    record EarliestLocal() implements Locate {}

    /** The last offset of a tiered partition that is uploaded, or else the first that is not. */
    record Uploaded(boolean isLast) implements Locate {}

    /**
     * The high watermark or the last stable offset. Rejected with OFFSET_NOT_AVAILABLE until the
     * epoch is open.
     */
    record Latest(Isolation isolation) implements Locate {}

    record MaxTimestamp(Isolation isolation) implements Locate {}

    /** The first record visible to the reader with a timestamp at or after {@code timestampMs}. */
    record AtTime(long timestampMs, Isolation isolation) implements Locate {}

    /** The end offset of the largest epoch at or below the given one (OffsetForLeaderEpoch). */
    record EndOfEpoch(int epoch) implements Locate {}
  }

  sealed interface LocateOutcome {
    /**
     * The lookup result. {@code offset} and {@code timestampMs} are -1 if no record matches. {@code
     * epoch} is the record's epoch, or -1.
     */
    record Found(long offset, long timestampMs, int epoch) implements LocateOutcome {}

    record Rejected(WireError error) implements LocateOutcome {}
  }

  /**
   * Registers the listener for all partitions of {@code topicName} that this node leads. It is
   * called on the event loop that owns the partition.
   */
  void listen(String topicName, LeadershipListener listener);

  /**
   * A coordinator that stores its state in partitions. Called only on the partition's event loop.
   */
  interface LeadershipListener {
    /**
     * Called when this node leads {@code epoch} and all earlier records are committed. The
     * coordinator replays them and then serves requests.
     */
    void opened(PartitionId partition, int epoch, LedPartition log);

    /** Called when this node is no longer the leader. The coordinator discards its state. */
    void resigned(PartitionId partition, int epoch);

    /** Called about every 50 ms while this node leads the partition. */
    void tick(PartitionId partition, long nowMs);

    /**
     * Called when a transaction marker appended at {@code offset} in this epoch is committed,
     * before the response is sent to the node that wrote it. Older markers are part of the replay.
     * A marker committed during the replay may be seen twice, so listeners must compare offsets.
     */
    default void markerCommitted(PartitionId partition, TxnMarker marker, long offset) {}
  }

  /** A partition that this node leads. Used only on the partition's event loop. */
  interface LedPartition {
    /** Returns the event loop that owns the partition. Other threads must post their work to it. */
    Executor loop();

    long startOffset();

    /** Returns the log end offset (exclusive), including uncommitted records. */
    long endOffset();

    /**
     * Verifies that no other node led the partition in a later epoch at the time of the call, and
     * passes the result to {@code done} on the partition's event loop. The result is also false if
     * too few replicas respond.
     */
    void checkLeadership(Consumer<Boolean> done);

    /**
     * Returns whether {@link #readCommitted} can run now without waiting for the device or
     * prolonging a long turn. Otherwise, {@code retry} runs later on the partition's event loop.
     */
    boolean prepareRead(long offset, int maxBytes, Runnable retry);

    /** Reads complete committed batches, for a replay. Returns empty at the end of the log. */
    Optional<ByteBuffer> readCommitted(long offset, int maxBytes);

    /** Appends one batch of records. Completes when it is committed or rejected. */
    void append(List<KeyValue> records, Consumer<AppendOutcome> done);

    /** Like {@link Partitions#prepareTransactional}, for {@link #appendTransactional}. */
    Preparation prepareTransactional(long producerId, short producerEpoch);

    /**
     * Returns the reason why {@link #appendTransactional} would currently reject records, or empty
     * if it would append them.
     */
    Optional<AppendOutcome.Rejected> transactionalRejection(
        long producerId, short producerEpoch, VerificationGuard guard);

    /**
     * Appends one batch as part of a producer's transaction. It takes effect when a commit marker
     * of that producer follows. It is validated like a batch from the producer, except for its
     * sequence number.
     */
    void appendTransactional(
        long producerId,
        short producerEpoch,
        VerificationGuard guard,
        List<KeyValue> records,
        Consumer<AppendOutcome> done);
  }

  /** The key and value of a record. A record without a value is a tombstone. */
  record KeyValue(byte[] key, Optional<byte[]> value) {}
}
