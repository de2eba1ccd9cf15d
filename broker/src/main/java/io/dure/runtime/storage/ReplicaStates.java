package io.dure.runtime.storage;

import io.dure.base.DataFolderHistory;
import io.dure.base.Disk;
import io.dure.base.Incarnation;
import io.dure.base.PartitionId;
import io.dure.quorum.QuorumState;
import io.dure.replication.ReplicaState;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.settings.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;

/**
 * The durable states of all replicas on this node and of its member of the metadata quorum, stored
 * together in {@code replica-states}. When thousands of partitions change their epoch at once, one
 * flush serves them all.
 *
 * <p>The file also shows at the next start whether the data directory is the newest one: it stores
 * how far logs were durable, and which processes used the directory. If it is damaged beyond
 * repair, or older than what other nodes know of this node, all replicas here are incomplete.
 *
 * <p>Thread-safe. A method that takes {@code done} runs it through {@code owner} when the change is
 * durable; queries see the change at once.
 */
public final class ReplicaStates {
  private final Disk disk;
  private final FlushQueue flushes;
  private final Optional<UUID> process;
  private final boolean stoppedCleanly;
  private final StateWriter writer;
  private volatile boolean logsFlushed = true;

  private ReplicaStates(Disk disk, FlushQueue flushes, Optional<NodeSettings> starting) {
    StateRecovery recovered =
        UnreadableFileRewrite.opening(disk, () -> StateRecovery.run(disk, starting));
    this.disk = disk;
    this.flushes = flushes;
    this.process = starting.map(NodeSettings::process);
    this.stoppedCleanly = recovered.stoppedCleanly();
    this.writer = new StateWriter(disk, flushes, recovered.table(), recovered.file());
  }

  /** Opens the file in the data directory of a stopped node, to inspect or repair it. */
  public static ReplicaStates open(Disk disk, FlushQueue flushes) {
    return new ReplicaStates(disk, flushes, Optional.empty());
  }

  /** Opens the file for a new process of the node. */
  public static ReplicaStates open(Disk disk, FlushQueue flushes, NodeSettings settings) {
    return new ReplicaStates(disk, flushes, Optional.of(settings));
  }

  // ---- replicas ----

  public ReplicaState of(PartitionId partition) {
    return writer.read(table -> table.replica(partition)).orElse(ReplicaState.INITIAL);
  }

  /**
   * The least end (exclusive) that the partition's log must have if its folder is the newest one.
   * No later leader has the log truncated below it, as everything there is committed.
   */
  public long leastEnd(PartitionId partition) {
    return writer.read(table -> table.durableEnd(partition));
  }

  public QuorumState quorum() {
    return writer.read(StateTable::quorum).orElse(QuorumState.INITIAL);
  }

  public void persist(PartitionId partition, ReplicaState state, Executor owner, Runnable done) {
    write(owner, done, new StateEntry.Replica(partition, state));
  }

  /** Also stores that everything below {@code held} is durable in the log, and committed. */
  public void persist(
      PartitionId partition, ReplicaState state, long held, Executor owner, Runnable done) {
    write(
        owner,
        done,
        new StateEntry.DurableEnd(partition, held),
        new StateEntry.Replica(partition, state));
  }

  public void persist(QuorumState state, Executor owner, Runnable done) {
    write(owner, done, new StateEntry.Quorum(state));
  }

  /** Also stores that everything below {@code held} is durable in the log, and committed. */
  public void persist(QuorumState state, long held, Executor owner, Runnable done) {
    write(
        owner,
        done,
        new StateEntry.DurableEnd(PartitionId.METADATA, held),
        new StateEntry.Quorum(state));
  }

  /** Stores that everything below {@code end} is durable in the partition's log, and committed. */
  public void held(PartitionId partition, long end, Executor owner, Runnable done) {
    write(owner, done, new StateEntry.DurableEnd(partition, end));
  }

  /** Removes a partition that was deleted or reassigned. */
  public void forget(PartitionId partition, Executor owner, Runnable done) {
    write(owner, done, new StateEntry.Removed(partition));
  }

  private void write(Executor owner, Runnable done, StateEntry... entries) {
    writer.write(_ -> List.of(entries), owner, done);
  }

  // ---- the processes that used the directory ----

  /** Whether the process has used this data directory. */
  public boolean remembers(UUID process) {
    return writer.read(table -> table.remembers(process));
  }

  /** As {@link #lives()}, for a data directory that no node uses now. */
  public static DataFolderHistory lives(Disk disk) {
    return UnreadableFileRewrite.opening(
        disk, () -> StateTable.of(StateFile.read(disk).entries()).history());
  }

  public DataFolderHistory lives() {
    return writer.read(StateTable::history);
  }

  /** Stores the registration of this process. */
  public void registered(Incarnation incarnation, Executor owner) {
    write(owner, () -> {}, new StateEntry.Registered(incarnation.value()));
  }

  /**
   * Marks all replicas as incomplete, because the node once ran as {@code process} with another
   * directory or with a later state of this one. For replicas without an entry see {@link #settle}.
   */
  public void markIncomplete(UUID process, Executor owner, Runnable done) {
    writer.write(
        table -> {
          List<StateEntry> entries = new ArrayList<>(table.allIncomplete());
          entries.add(new StateEntry.Started(process, 0));
          return entries;
        },
        owner,
        done);
  }

  /** Whether replicas without an entry may be incomplete; see {@link #settle}. */
  public boolean isInDoubt() {
    return writer.read(StateTable::isInDoubt);
  }

  /**
   * Marks the replicas without an entry as incomplete.
   *
   * @param epochs all partitions that are assigned to this node, with their current epochs
   */
  public void settle(Map<PartitionId, Integer> epochs, Executor owner, Runnable done) {
    writer.write(
        table -> {
          List<StateEntry> entries = new ArrayList<>();
          epochs.forEach((partition, epoch) -> {
            if (table.replica(partition).isEmpty()) {
              var state = new ReplicaState(epoch, ReplicaState.INCOMPLETE);
              entries.add(new StateEntry.Replica(partition, state));
            }
          });
          entries.add(new StateEntry.InDoubt(false));
          return entries;
        },
        owner,
        done);
  }

  // ---- the format ----

  /** Converts the file to version 2, which earlier releases cannot read. There is no way back. */
  public void upgrade() {
    writer.upgrade();
  }

  /** Whether {@link #upgrade} was called in this process. */
  public boolean isUpgradeRequested() {
    return writer.isUpgradeRequested();
  }

  // ---- shutdown ----

  /**
   * Whether the previous process that used this data directory flushed and closed all logs. Also
   * true for a directory that no process has used.
   */
  public boolean stoppedCleanly() {
    return stoppedCleanly;
  }

  /** Records that a log cannot be flushed, so that the shutdown of this process is not clean. */
  public void onLogFailed() {
    logsFlushed = false;
  }

  /**
   * Records that this process closes before it has opened all logs. These remain as the previous
   * process left them, so this shutdown is clean only if the previous one was.
   */
  public void onLogsLeftUnopened() {
    if (!stoppedCleanly) {
      logsFlushed = false;
    }
  }

  /**
   * Writes the waiting changes and then the clean-shutdown marker, and runs {@code done} through
   * {@code owner} when both are durable. To be called after all logs are closed.
   */
  public void close(Executor owner, Runnable done) {
    process.ifPresent(id -> write(Runnable::run, () -> {}, new StateEntry.Closed(id)));
    writer.close(() -> flushes.submitFirst(this::writeMarker, owner, done));
  }

  /** Writes the waiting changes and closes the file, without recording a clean shutdown. */
  public void close() {
    writer.close(() -> {});
  }

  private void writeMarker() {
    if (logsFlushed) {
      process.ifPresent(id -> CleanShutdownMarker.of(id, disk).write(disk));
    }
  }
}
