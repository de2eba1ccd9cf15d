package io.dure.runtime.settings;

import io.dure.base.Check;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.Setting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The startup settings of a node's process.
 *
 * @param process an ID that is unique to each process
 * @param endpoint the address for clients and peers
 * @param voters the voters of the metadata quorum; any other node joins as a learner
 * @param started the topic defaults that this node was started with, by broker key ({@link
 *     io.dure.config.Settings#TOPIC_DEFAULTS})
 * @param idleMs the idle time after which a partition frees the disk space reserved for appends and
 *     advances its recovery point to the log end
 * @param recoveryBacklogBytes the limit on the bytes past the recovery points of all logs together,
 *     which a restart after an unclean shutdown reads and rewrites
 * @param loadRoundMs the interval at which the size and write rate of a partition are measured
 * @param openBatchSize the number of replicas that a loop has opened, or whose files it creates, at
 *     a time
 * @param founding whether a voter with an empty data directory bootstraps the cluster. Otherwise
 *     the cluster already exists and the voter has lost its data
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
    Setting.Values values,
    long idleMs,
    long recoveryBacklogBytes,
    long loadRoundMs,
    int openBatchSize,
    boolean founding,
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

  /** The default number of replicas opened per batch, which takes a few milliseconds. */
  public static final int OPEN_BATCH_SIZE = 50;

  /** Returns the value that a setting had at startup. */
  public <T> T get(Setting<T> setting) {
    return values.get(setting);
  }
}
