package io.dure.runtime.metadata;

import io.dure.base.DataFolderHistory;
import io.dure.base.NodeId;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.LogRecord;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataCodec;
import io.dure.metadata.MetadataRecord;
import io.dure.runtime.storage.ReplicaStates;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects that a node was started with another data folder than it had before, or with an older
 * copy of it. Every process registers in the metadata log with an id of its own, and a data folder
 * remembers the processes that used it ({@link ReplicaStates}). So a process that is registered and
 * that the folder does not remember used another folder. Accessed only from the metadata loop, but
 * for {@link #onConnected}.
 */
public final class PreviousIncarnations {
  private record Registered(UUID process, long at) {}

  /**
   * @param covers the processes that were heard from until then
   */
  private record Told(UUID missing, List<UUID> covers) {}

  /** So many processes of a peer are kept; data folders remember more. */
  private static final int MOST = 100;

  private final NodeId self;
  private final ReplicaStates states;
  private Optional<Registered> last = Optional.empty();

  /**
   * The last registration of each broker in the log as it was found at the start, committed or not.
   * Until there is a leader, the image is that of the last snapshot and may be older. Also read by
   * the threads that greet other nodes.
   */
  private final Map<NodeId, MetadataRecord.BrokerRegistered> found = new ConcurrentHashMap<>();

  /**
   * The processes that each peer's data folder remembered when the peer connected. The last one is
   * the one that connected, and may not have used the folder yet.
   */
  private final Map<NodeId, List<UUID>> named = new ConcurrentHashMap<>();

  /**
   * The processes of each peer that were heard from, the newest last, without those that the folder
   * of a later one remembers. They may not be registered: a voter votes before there is a leader to
   * register it.
   */
  private final Map<NodeId, List<UUID>> heard = new ConcurrentHashMap<>();

  /** What each peer was told last. */
  private final Map<NodeId, Told> told = new ConcurrentHashMap<>();

  PreviousIncarnations(NodeId self, ReplicaStates states) {
    this.self = self;
    this.states = states;
  }

  /** Takes records of the log that were found at the start. */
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
   * A process of {@code node} that its data folder does not remember. To be called whenever the
   * node connects to this one: the last process in the history is the one that does.
   */
  Optional<UUID> onConnected(ClusterImage image, NodeId node, DataFolderHistory dataFolderHistory) {
    List<UUID> processes = dataFolderHistory.processes();
    named.put(node, processes);
    forgetCovered(node, processes);
    List<UUID> before = heard.getOrDefault(node, List.of());
    Optional<UUID> missing =
        missingOf(image, node, dataFolderHistory)
            .or(() ->
                before.stream()
                    .filter(
                        process -> !processes.contains(process) && image.broker(node).isPresent())
                    .findFirst());
    missing.ifPresent(process -> told.put(node, new Told(process, before)));
    return missing;
  }

  /**
   * A node that is told of one missing process counts its whole data folder as incomplete, and has
   * it filled again. So once the folder remembers that process, the others before it are not missed
   * any more.
   */
  private void forgetCovered(NodeId node, List<UUID> remembered) {
    Told last = told.get(node);
    if (last != null && remembered.contains(last.missing())) {
      told.remove(node);
      heard.computeIfPresent(
          node,
          (_, all) -> all.stream().filter(process -> !last.covers().contains(process)).toList());
    }
  }

  /** A message of the peer says which process runs there. */
  void onHeard(NodeId peer, UUID process) {
    List<UUID> before = heard.getOrDefault(peer, List.of());
    List<UUID> folder = named.get(peer);
    if (folder != null && process.equals(folder.getLast()) && !before.contains(process)) {
      var now =
          new ArrayList<>(before.subList(Math.max(0, before.size() - MOST + 1), before.size()));
      now.removeAll(folder);
      now.add(process);
      heard.put(peer, List.copyOf(now));
    }
  }

  /**
   * As {@link #missing}. Uses the registration that was found in the log at the start if the image
   * has no newer one.
   */
  private Optional<UUID> missingOf(
      ClusterImage image, NodeId node, DataFolderHistory dataFolderHistory) {
    Optional<MetadataRecord.BrokerRegistered> newer =
        Optional.ofNullable(found.get(node))
            .filter(registered ->
                image
                    .broker(node)
                    .filter(
                        known -> known.incarnation().value() >= registered.incarnation().value())
                    .isEmpty());
    return newer.isEmpty()
        ? missing(image, node, dataFolderHistory)
        : newer
            .filter(MetadataRecord.BrokerRegistered::recordedInDirectory)
            .filter(known -> dataFolderHistory.lack(known.process(), known.incarnation().value()))
            .map(MetadataRecord.BrokerRegistered::process);
  }

  /** The registered process of {@code node} if the node's data folder does not remember it. */
  static Optional<UUID> missing(
      ClusterImage image, NodeId node, DataFolderHistory dataFolderHistory) {
    return image
        .broker(node)
        .filter(BrokerImage::recordedInDirectory)
        .filter(known -> dataFolderHistory.lack(known.process(), known.incarnation().value()))
        .map(BrokerImage::process);
  }

  /** Takes the registration in a snapshot, which replaces the log before it. */
  void onSnapshot(ClusterImage image) {
    heard.keySet().removeIf(node -> image.broker(node).isEmpty());
    last =
        image
            .broker(self)
            .filter(BrokerImage::recordedInDirectory)
            .map(broker -> new Registered(broker.process(), broker.incarnation().value()));
  }

  /**
   * Takes the next committed record. Returns a process of this node that used another data folder,
   * if the record shows that there was one.
   */
  Optional<UUID> onRecord(MetadataRecord record) {
    switch (record) {
      case MetadataRecord.BrokerRegistered registered when registered.node().equals(self) -> {
        Optional<UUID> unknown =
            last.filter(_ -> states.remembers(registered.process()))
                .filter(before -> states.lives().lack(before.process(), before.at()))
                .map(Registered::process);
        last =
            registered.recordedInDirectory()
                ? Optional.of(
                    new Registered(registered.process(), registered.incarnation().value()))
                : Optional.empty();
        return unknown;
      }
      case MetadataRecord.BrokerRemoved(NodeId node) -> {
        heard.remove(node); // it may return with another folder
        told.remove(node);
        if (node.equals(self)) {
          last = Optional.empty();
        }
      }
      default -> {}
    }
    return Optional.empty();
  }
}
