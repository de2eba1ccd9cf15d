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
 * What a process of a node is started with.
 *
 * @param process a new id for each process
 * @param endpoint address for clients and peers
 * @param voters of the metadata quorum; a node that is not among them joins as a learner
 * @param started defaults of topics' settings that this node was started with, by the broker's key
 *     ({@link io.dure.config.Settings#TOPIC_DEFAULTS})
 * @param waitingBytes per loop: bound of the bytes that this node appended as leader and that are
 *     not committed yet
 * @param snapshotRecords a metadata snapshot is written after so many committed records
 * @param retentionCheckMs period in which a partition's retention is applied
 * @param compactionCheckMs period in which a loop looks for a log to compact
 * @param producerExpiryMs a partition forgets an idempotent producer that was silent for so long
 * @param restMs a partition that was idle for so long frees the disk space reserved for appends,
 *     and moves its recovery point to its end
 * @param loadRoundMs period in which size and write rate of a partition are measured
 * @param openedAtOnce replicas that a loop opens before it does other work
 * @param diskReserveBytes free space below which producers' records are refused; negative: by the
 *     size of the volume
 * @param founding whether a voter with an empty data folder founds the cluster. Otherwise the
 *     cluster exists, and the voter has lost its data
 * @param scrubEveryMs period in which everything stored is read and verified; 0: never
 * @param uncleanRestartWaitMs how long an election with a bare majority waits for another replica
 *     after an unclean stop; 0: not at all
 * @param journal see {@link JournalSettings}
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
    long restMs,
    long loadRoundMs,
    int openedAtOnce,
    long diskReserveBytes,
    boolean founding,
    long scrubEveryMs,
    long uncleanRestartWaitMs,
    JournalSettings journal,
    boolean controllerOnly) {
  public NodeSettings {
    voters = List.copyOf(voters);
    started = Map.copyOf(started);
    Check.that(!voters.isEmpty(), "no voters");
  }

  /**
   * With a shorter time, partitions that are written now and then would free and reserve space all
   * the time. With a longer one, thousands of idle partitions would hold 64 KiB each.
   */
  public static final long REST_MS = 30_000;

  /** Balancing disks and traffic takes minutes anyway. */
  public static final long LOAD_ROUND_MS = 10_000;

  /** A week. */
  public static final long SCRUB_EVERY_MS = StorageKeys.SCRUB_INTERVAL_MS.parsedDefault();

  /** Long enough for brokers that are restarted together, for example after a power failure. */
  public static final long UNCLEAN_RESTART_WAIT_MS =
      StorageKeys.UNCLEAN_RESTART_WAIT_MS.parsedDefault();

  /** This takes some milliseconds. */
  public static final int OPENED_AT_ONCE = 50;

  /** Settings with Kafka's defaults where Kafka has the setting. */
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
        REST_MS,
        LOAD_ROUND_MS,
        OPENED_AT_ONCE,
        -1,
        true,
        SCRUB_EVERY_MS,
        UNCLEAN_RESTART_WAIT_MS,
        JournalSettings.DEFAULT,
        false);
  }

  public NodeSettings withRack(Optional<String> wanted) {
    return with(draft -> draft.rack = wanted);
  }

  /** These settings with one more of those that the node was started with. */
  public NodeSettings withStarted(String brokerKey, String value) {
    Map<String, String> more = new HashMap<>(started);
    more.put(brokerKey, value);
    return with(draft -> draft.started = more);
  }

  public NodeSettings withSnapshotRecords(int wanted) {
    return with(draft -> draft.snapshotRecords = wanted);
  }

  public NodeSettings withRetentionCheckMs(long wanted) {
    return with(draft -> draft.retentionCheckMs = wanted);
  }

  public NodeSettings withCompactionCheckMs(long wanted) {
    return with(draft -> draft.compactionCheckMs = wanted);
  }

  public NodeSettings withDiskReserveBytes(long wanted) {
    return with(draft -> draft.diskReserveBytes = wanted);
  }

  public NodeSettings withRestMs(long wanted) {
    return with(draft -> draft.restMs = wanted);
  }

  public NodeSettings withLoadRoundMs(long wanted) {
    return with(draft -> draft.loadRoundMs = wanted);
  }

  public NodeSettings withOpenedAtOnce(int wanted) {
    return with(draft -> draft.openedAtOnce = wanted);
  }

  public NodeSettings withScrubEveryMs(long wanted) {
    return with(draft -> draft.scrubEveryMs = wanted);
  }

  public NodeSettings withUncleanRestartWaitMs(long wanted) {
    return with(draft -> draft.uncleanRestartWaitMs = wanted);
  }

  public NodeSettings withJournal(JournalSettings wanted) {
    return with(draft -> draft.journal = wanted);
  }

  public NodeSettings withFounding(boolean wanted) {
    return with(draft -> draft.founding = wanted);
  }

  private NodeSettings with(Consumer<Draft> change) {
    var draft = new Draft(this);
    change.accept(draft);
    return draft.settings();
  }

  /** The values of settings that are being made from others. */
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
    private long restMs;
    private long loadRoundMs;
    private int openedAtOnce;
    private long diskReserveBytes;
    private boolean founding;
    private long scrubEveryMs;
    private long uncleanRestartWaitMs;
    private JournalSettings journal;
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
      restMs = of.restMs;
      loadRoundMs = of.loadRoundMs;
      openedAtOnce = of.openedAtOnce;
      diskReserveBytes = of.diskReserveBytes;
      founding = of.founding;
      scrubEveryMs = of.scrubEveryMs;
      uncleanRestartWaitMs = of.uncleanRestartWaitMs;
      journal = of.journal;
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
          restMs,
          loadRoundMs,
          openedAtOnce,
          diskReserveBytes,
          founding,
          scrubEveryMs,
          uncleanRestartWaitMs,
          journal,
          controllerOnly);
    }
  }
}
