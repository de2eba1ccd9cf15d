package io.dure.runtime.settings;

import io.dure.base.Check;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.StorageKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The startup settings of a node's process.
 *
 * @param process an ID that is unique to each process
 * @param endpoint the address for clients and peers
 * @param voters the voters of the metadata quorum; any other node joins as a learner
 * @param started the topic defaults that this node was started with, by broker key ({@link
 *     io.dure.config.Settings#TOPIC_DEFAULTS})
 * @param waitingBytes the per-loop limit on bytes appended as leader but not yet committed
 * @param snapshotRecords the number of committed records between snapshots of small metadata
 * @param retentionCheckMs the interval between retention checks of a partition
 * @param compactionCheckMs the interval at which a loop checks for a log to compact
 * @param producerExpiryMs the inactivity after which a partition expires an idempotent producer
 * @param idleMs the idle time after which a partition frees the disk space reserved for appends and
 *     advances its recovery point to the log end
 * @param recoveryBacklogBytes the limit on the bytes past the recovery points of all logs together,
 *     which a restart after an unclean shutdown reads and rewrites
 * @param loadRoundMs the interval at which the size and write rate of a partition are measured
 * @param openBatchSize the number of replicas that a loop opens before it does other work
 * @param diskReserveBytes the free space below which produce requests are rejected; if negative, it
 *     is derived from the volume size
 * @param founding whether a voter with an empty data directory bootstraps the cluster. Otherwise
 *     the cluster already exists and the voter has lost its data
 * @param scrubIntervalMs the interval at which all stored data is read and verified; 0 disables
 *     scrubbing
 * @param uncleanRestartWaitMs how long an election with a bare majority waits for another replica
 *     after an unclean shutdown; 0 disables the wait
 * @param journal see {@link JournalSettings}
 * @param direct see {@link DirectSettings}
 * @param controllerOnly see {@link io.dure.metadata.NodeRoles}
 */
public record NodeSettings(
    NodeId self,
    UUID process,
    Endpoint endpoint,
    Optional<String> rack,
    List<NodeId> voters,
    Map<String, String> started,
    long waitingBytes,
    int snapshotRecords,
    long retentionCheckMs,
    long compactionCheckMs,
    long producerExpiryMs,
    long idleMs,
    long recoveryBacklogBytes,
    long loadRoundMs,
    int openBatchSize,
    long diskReserveBytes,
    boolean founding,
    long scrubIntervalMs,
    long uncleanRestartWaitMs,
    JournalSettings journal,
    DirectSettings direct,
    boolean controllerOnly) {
  public NodeSettings {
    voters = List.copyOf(voters);
    started = Map.copyOf(started);
    Check.that(!voters.isEmpty(), "the voter list is empty");
  }

  /**
   * The default idle time. With a shorter time, partitions that are written occasionally would
   * constantly free and reserve space. With a longer time, thousands of idle partitions would hold
   * 64 KiB each.
   */
  public static final long IDLE_MS = 30_000;

  /**
   * The default limit on the bytes past the recovery points. A lower limit shortens a restart, but
   * thousands of busy logs would write their recovery points more often.
   */
  public static final long RECOVERY_BACKLOG_BYTES = 512L << 20;

  /**
   * The default load measurement interval. Balancing disks and traffic takes minutes in any case.
   */
  public static final long LOAD_ROUND_MS = 10_000;

  /** The default scrub interval, one week. */
  public static final long SCRUB_INTERVAL_MS = StorageKeys.SCRUB_INTERVAL_MS.parsedDefault();

  /** Long enough for brokers that are restarted together, for example after a power failure. */
  public static final long UNCLEAN_RESTART_WAIT_MS =
      StorageKeys.UNCLEAN_RESTART_WAIT_MS.parsedDefault();

  /** The default number of replicas opened per batch, which takes a few milliseconds. */
  public static final int OPEN_BATCH_SIZE = 50;

  /** Returns default settings, using Kafka's defaults where Kafka has the same setting. */
  public static NodeSettings of(NodeId self, UUID process, Endpoint endpoint, List<NodeId> voters) {
    return new NodeSettings(
        self,
        process,
        endpoint,
        Optional.empty(),
        voters,
        Map.of(),
        128L << 20,
        20_000,
        300_000,
        15_000,
        86_400_000,
        IDLE_MS,
        RECOVERY_BACKLOG_BYTES,
        LOAD_ROUND_MS,
        OPEN_BATCH_SIZE,
        -1,
        true,
        SCRUB_INTERVAL_MS,
        UNCLEAN_RESTART_WAIT_MS,
        JournalSettings.DEFAULT,
        DirectSettings.of(32L << 20),
        false);
  }

  public NodeSettings withRack(Optional<String> value) {
    return with(draft -> draft.rack = value);
  }

  /** Returns a copy of these settings with an additional startup setting. */
  public NodeSettings withStarted(String brokerKey, String value) {
    Map<String, String> more = new HashMap<>(started);
    more.put(brokerKey, value);
    return with(draft -> draft.started = more);
  }

  public NodeSettings withSnapshotRecords(int value) {
    return with(draft -> draft.snapshotRecords = value);
  }

  public NodeSettings withRetentionCheckMs(long value) {
    return with(draft -> draft.retentionCheckMs = value);
  }

  public NodeSettings withCompactionCheckMs(long value) {
    return with(draft -> draft.compactionCheckMs = value);
  }

  public NodeSettings withDiskReserveBytes(long value) {
    return with(draft -> draft.diskReserveBytes = value);
  }

  public NodeSettings withIdleMs(long value) {
    return with(draft -> draft.idleMs = value);
  }

  public NodeSettings withRecoveryBacklogBytes(long value) {
    return with(draft -> draft.recoveryBacklogBytes = value);
  }

  public NodeSettings withLoadRoundMs(long value) {
    return with(draft -> draft.loadRoundMs = value);
  }

  public NodeSettings withOpenBatchSize(int value) {
    return with(draft -> draft.openBatchSize = value);
  }

  public NodeSettings withScrubIntervalMs(long value) {
    return with(draft -> draft.scrubIntervalMs = value);
  }

  public NodeSettings withUncleanRestartWaitMs(long value) {
    return with(draft -> draft.uncleanRestartWaitMs = value);
  }

  public NodeSettings withJournal(JournalSettings value) {
    return with(draft -> draft.journal = value);
  }

  public NodeSettings withDirect(DirectSettings value) {
    return with(draft -> draft.direct = value);
  }

  public NodeSettings withFounding(boolean value) {
    return with(draft -> draft.founding = value);
  }

  private NodeSettings with(Consumer<Draft> change) {
    var draft = new Draft(this);
    change.accept(draft);
    return draft.settings();
  }

  /** A mutable copy from which modified settings are built. */
  private static final class Draft {
    private NodeId self;
    private UUID process;
    private Endpoint endpoint;
    private Optional<String> rack;
    private List<NodeId> voters;
    private Map<String, String> started;
    private long waitingBytes;
    private int snapshotRecords;
    private long retentionCheckMs;
    private long compactionCheckMs;
    private long producerExpiryMs;
    private long idleMs;
    private long recoveryBacklogBytes;
    private long loadRoundMs;
    private int openBatchSize;
    private long diskReserveBytes;
    private boolean founding;
    private long scrubIntervalMs;
    private long uncleanRestartWaitMs;
    private JournalSettings journal;
    private DirectSettings direct;
    private boolean controllerOnly;

    Draft(NodeSettings of) {
      self = of.self;
      process = of.process;
      endpoint = of.endpoint;
      rack = of.rack;
      voters = of.voters;
      started = of.started;
      waitingBytes = of.waitingBytes;
      snapshotRecords = of.snapshotRecords;
      retentionCheckMs = of.retentionCheckMs;
      compactionCheckMs = of.compactionCheckMs;
      producerExpiryMs = of.producerExpiryMs;
      idleMs = of.idleMs;
      recoveryBacklogBytes = of.recoveryBacklogBytes;
      loadRoundMs = of.loadRoundMs;
      openBatchSize = of.openBatchSize;
      diskReserveBytes = of.diskReserveBytes;
      founding = of.founding;
      scrubIntervalMs = of.scrubIntervalMs;
      uncleanRestartWaitMs = of.uncleanRestartWaitMs;
      journal = of.journal;
      direct = of.direct;
      controllerOnly = of.controllerOnly;
    }

    NodeSettings settings() {
      return new NodeSettings(
          self,
          process,
          endpoint,
          rack,
          voters,
          started,
          waitingBytes,
          snapshotRecords,
          retentionCheckMs,
          compactionCheckMs,
          producerExpiryMs,
          idleMs,
          recoveryBacklogBytes,
          loadRoundMs,
          openBatchSize,
          diskReserveBytes,
          founding,
          scrubIntervalMs,
          uncleanRestartWaitMs,
          journal,
          direct,
          controllerOnly);
    }
  }
}
