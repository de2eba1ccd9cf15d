package io.dure.runtime.metadata;

import io.dure.base.DataDirectoryHistory;
import io.dure.base.NodeId;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.LogRecord;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.format.MetadataCodec;
import io.dure.runtime.states.ReplicaStates;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects that a node was started with a different data directory than before, or with an older
 * copy of it. Every process registers in the metadata log with a unique ID, and each data directory
 * records the processes that used it ({@link ReplicaStates}). A registered process that is missing
 * from the directory's history must therefore have used another directory. Accessed only from the
 * metadata loop, except for {@link #onConnected}.
 */
public final class PreviousIncarnations {
  private record Registered(UUID process, long at) {}

  /**
   * A missing process that was reported to a peer.
   *
   * @param covers the processes seen up to that time
   */
  private record Reported(UUID missing, List<UUID> covers) {}

  /** The maximum number of processes tracked per peer. Data directories record more. */
  private static final int MAX_PROCESSES = 100;

  private final NodeId self;
  private final ReplicaStates states;
  private Optional<Registered> last = Optional.empty();

  /**
   * The last registration of each broker in the log at startup, committed or not. Until a leader is
   * elected, the image comes from the last snapshot and may be older. Also read by the threads that
   * perform the peer handshake.
   */
  private final Map<NodeId, MetadataRecord.BrokerRegistered> found = new ConcurrentHashMap<>();

  /**
   * The process history of each peer's data directory when the peer connected. The last entry is
   * the connecting process, which may not have used the directory yet.
   */
  private final Map<NodeId, List<UUID>> histories = new ConcurrentHashMap<>();

  /**
   * The processes seen for each peer, newest last, excluding those recorded in the directory of a
   * later process. They may be unregistered, because a voter votes before there is a leader to
   * register it.
   */
  private final Map<NodeId, List<UUID>> seen = new ConcurrentHashMap<>();

  /** The last report sent to each peer. */
  private final Map<NodeId, Reported> reported = new ConcurrentHashMap<>();

  PreviousIncarnations(NodeId self, ReplicaStates states) {
    this.self = self;
    this.states = states;
  }

  /** Scans records found in the log at startup. */
  void found(BatchSpan records) {
    for (LogRecord record : LogRecord.in(records.bytes())) {
      ByteBuffer value = record.value().orElseThrow();
      if (MetadataCodec.registersBroker(value)
          && MetadataCodec.decode(value) instanceof MetadataRecord.BrokerRegistered registered) {
        found.put(registered.node(), registered);
      }
    }
  }

  /**
   * Returns a process of {@code node} that is missing from its data directory's history. Must be
   * called whenever the node connects to this one; the last process in the history is the
   * connecting one.
   */
  Optional<UUID> onConnected(
      ClusterImage image, NodeId node, DataDirectoryHistory dataDirectoryHistory) {
    List<UUID> processes = dataDirectoryHistory.processes();
    histories.put(node, processes);
    forgetCovered(node, processes);
    List<UUID> before = seen.getOrDefault(node, List.of());
    Optional<UUID> missing =
        missingOf(image, node, dataDirectoryHistory)
            .or(() ->
                before.stream()
                    .filter(
                        process -> !processes.contains(process) && image.broker(node).isPresent())
                    .findFirst());
    missing.ifPresent(process -> reported.put(node, new Reported(process, before)));
    return missing;
  }

  /**
   * Stops tracking the processes covered by an earlier report. A node notified of one missing
   * process marks its entire data directory incomplete and replicates it again, so once the
   * directory records that process, the earlier ones no longer count as missing.
   */
  private void forgetCovered(NodeId node, List<UUID> remembered) {
    Reported last = reported.get(node);
    if (last != null && remembered.contains(last.missing())) {
      reported.remove(node);
      seen.computeIfPresent(
          node,
          (_, all) -> all.stream().filter(process -> !last.covers().contains(process)).toList());
    }
  }

  /** Records the running process that a peer's message identifies. */
  void onHeard(NodeId peer, UUID process) {
    List<UUID> before = seen.getOrDefault(peer, List.of());
    List<UUID> directory = histories.get(peer);
    if (directory != null && process.equals(directory.getLast()) && !before.contains(process)) {
      var now =
          new ArrayList<>(
              before.subList(Math.max(0, before.size() - MAX_PROCESSES + 1), before.size()));
      now.removeAll(directory);
      now.add(process);
      seen.put(peer, List.copyOf(now));
    }
  }

  /**
   * Like {@link #missing}, but uses the registration found in the log at startup if the image has
   * no newer one.
   */
  private Optional<UUID> missingOf(
      ClusterImage image, NodeId node, DataDirectoryHistory dataDirectoryHistory) {
    Optional<MetadataRecord.BrokerRegistered> newer =
        Optional.ofNullable(found.get(node))
            .filter(registered ->
                image
                    .broker(node)
                    .filter(
                        known -> known.incarnation().value() >= registered.incarnation().value())
                    .isEmpty());
    return newer.isEmpty()
        ? missing(image, node, dataDirectoryHistory)
        : newer
            .filter(MetadataRecord.BrokerRegistered::recordedInDirectory)
            .filter(known ->
                dataDirectoryHistory.isMissing(known.process(), known.incarnation().value()))
            .map(MetadataRecord.BrokerRegistered::process);
  }

  /**
   * Returns the registered process of {@code node} if it is missing from the history of the node's
   * data directory.
   */
  static Optional<UUID> missing(
      ClusterImage image, NodeId node, DataDirectoryHistory dataDirectoryHistory) {
    return image
        .broker(node)
        .filter(BrokerImage::recordedInDirectory)
        .filter(
            known -> dataDirectoryHistory.isMissing(known.process(), known.incarnation().value()))
        .map(BrokerImage::process);
  }

  /** Applies the registration in a snapshot, which replaces the preceding log. */
  void onSnapshot(ClusterImage image) {
    seen.keySet().removeIf(node -> image.broker(node).isEmpty());
    last =
        image
            .broker(self)
            .filter(BrokerImage::recordedInDirectory)
            .map(broker -> new Registered(broker.process(), broker.incarnation().value()));
  }

  /**
   * Applies the next committed record. Returns a process of this node that used a different data
   * directory, if the record reveals one.
   */
  Optional<UUID> onRecord(MetadataRecord record) {
    switch (record) {
      case MetadataRecord.BrokerRegistered registered when registered.node().equals(self) -> {
        Optional<UUID> unknown =
            last.filter(_ -> states.containsProcess(registered.process()))
                .filter(
                    before -> states.directoryHistory().isMissing(before.process(), before.at()))
                .map(Registered::process);
        last =
            registered.recordedInDirectory()
                ? Optional.of(
                    new Registered(registered.process(), registered.incarnation().value()))
                : Optional.empty();
        return unknown;
      }
      case MetadataRecord.BrokerRemoved(NodeId node) -> {
        seen.remove(node); // it may return with a different directory
        reported.remove(node);
        if (node.equals(self)) {
          last = Optional.empty();
        }
      }
      default -> {}
    }
    return Optional.empty();
  }
}
