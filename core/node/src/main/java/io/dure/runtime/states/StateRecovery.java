package io.dure.runtime.states;

import io.dure.base.Disk;
import io.dure.quorum.QuorumState;
import io.dure.runtime.settings.NodeSettings;
import io.dure.runtime.storage.PartitionDirectories;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The result of opening {@code replica-states}.
 *
 * @param file the file, which {@link #run} has rewritten with the content of {@code table}
 * @param stoppedCleanly see {@link ReplicaStates#stoppedCleanly}
 */
record StateRecovery(StateTable table, StateFile file, boolean stoppedCleanly) {
  private static final Logger LOG = LoggerFactory.getLogger(StateRecovery.class);

  /**
   * Reads and rewrites the file, which repairs a corrupt copy and prevents a torn write from
   * reappearing. This call blocks, and is safe to repeat after a crash at any point.
   *
   * @param starting the settings of the node's new process; empty for a tool that opens the data of
   *     a stopped node
   */
  static StateRecovery run(Disk disk, Optional<NodeSettings> starting) {
    StateRecovery found = read(disk);
    starting.ifPresent(settings -> start(found.table(), settings));
    found.file().rewrite(found.table().snapshot());
    // The marker is evidence of corruption, so it is kept until the result is durable.
    CleanShutdownMarker.remove(disk);
    return found;
  }

  /** Reads the file without changing it or the marker. This call blocks. */
  static StateRecovery read(Disk disk) {
    Optional<CleanShutdownMarker> marker = CleanShutdownMarker.read(disk);
    StateFile.Contents found = StateFile.read(disk);
    StateTable table = StateTable.of(found.entries());
    // The first entry is durable before the metadata log is created.
    boolean lostAll = found.entries().isEmpty() && disk.exists(PartitionDirectories.METADATA);
    boolean lostEnd = marker.filter(it -> !table.reachesEndOf(it.process())).isPresent();
    boolean damaged = found.damaged() || lostAll || lostEnd;
    boolean closedInOrder = marker.filter(it -> it.matches(disk)).isPresent();
    boolean stoppedCleanly = !damaged && (closedInOrder || found.entries().isEmpty());
    if (damaged) {
      LOG.error(
          "{} is corrupt, so epochs and votes may have been lost; the replicas on this broker"
              + " are incomplete and cannot vote until they have caught up",
          StateFile.NAME);
      table.allIncomplete().forEach(table::apply);
    }
    return new StateRecovery(table, found.file(), stoppedCleanly);
  }

  /**
   * Records the new process. A founding voter without a quorum state has not voted yet; any other
   * voter without one has lost it.
   */
  private static void start(StateTable table, NodeSettings settings) {
    if (table.quorum().isEmpty()) {
      if (settings.founding()) {
        table.apply(new StateEntry.Quorum(QuorumState.INITIAL));
      } else if (settings.voters().contains(settings.self())) {
        LOG.warn(
            "the data directory is empty, but broker {} is a voter in an existing cluster; it"
                + " cannot vote until it has caught up",
            settings.self().value());
        table.allIncomplete().forEach(table::apply);
      }
    }
    table.start(settings.process());
  }
}
