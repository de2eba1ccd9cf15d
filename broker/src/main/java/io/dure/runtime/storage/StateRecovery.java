package io.dure.runtime.storage;

import io.dure.base.Disk;
import io.dure.quorum.QuorumState;
import io.dure.runtime.settings.NodeSettings;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The result of opening {@code replica-states}.
 *
 * @param file has just been rewritten with the content of {@code table}
 * @param stoppedCleanly see {@link ReplicaStates#stoppedCleanly}
 */
record StateRecovery(StateTable table, StateFile file, boolean stoppedCleanly) {
  private static final Logger LOG = LoggerFactory.getLogger(StateRecovery.class);

  /**
   * Reads the file and rewrites it, which repairs a damaged copy and keeps a torn write from
   * reappearing. Blocks; safe to repeat after a crash at any point.
   *
   * @param starting the new process of the node; empty for a tool that opens a stopped node's data
   */
  static StateRecovery run(Disk disk, Optional<NodeSettings> starting) {
    Optional<CleanShutdownMarker> marker = CleanShutdownMarker.read(disk);
    StateFile.Contents found = StateFile.read(disk);
    StateTable table = StateTable.of(found.entries());
    // The first entry is durable before the metadata log is created.
    boolean lostAll = found.entries().isEmpty() && disk.exists(PartitionFolders.METADATA);
    boolean lostEnd = marker.filter(it -> !table.reachesEndOf(it.process())).isPresent();
    boolean damaged = found.damaged() || lostAll || lostEnd;
    boolean closedInOrder = marker.filter(it -> it.matches(disk)).isPresent();
    boolean stoppedCleanly = !damaged && (closedInOrder || found.entries().isEmpty());
    if (damaged) {
      LOG.error(
          "{} is damaged, so epochs and votes may be lost; the replicas on this node are incomplete"
              + " and cannot vote until they have caught up",
          StateFile.NAME);
      table.allIncomplete().forEach(table::apply);
    }
    starting.ifPresent(settings -> start(table, settings));
    found.file().rewrite(table.snapshot());
    // The marker is evidence of damage, so it stays until the conclusion is durable.
    CleanShutdownMarker.remove(disk);
    return new StateRecovery(table, found.file(), stoppedCleanly);
  }

  /** A founder of the cluster has not voted yet. Any other voter without a state has lost it. */
  private static void start(StateTable table, NodeSettings settings) {
    if (table.quorum().isEmpty()) {
      if (settings.founding()) {
        table.apply(new StateEntry.Quorum(QuorumState.INITIAL));
      } else if (settings.voters().contains(settings.self())) {
        LOG.warn(
            "this data directory is empty, but node {} is a voter of a cluster: it cannot vote"
                + " until it has caught up",
            settings.self().value());
        table.allIncomplete().forEach(table::apply);
      }
    }
    table.start(settings.process());
  }
}
