package io.dure.runtime.states;

import io.dure.base.DataDirectoryHistory;
import io.dure.base.PartitionId;
import io.dure.quorum.QuorumState;
import io.dure.replication.ReplicaState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** The result of applying {@link StateEntry state entries} in order. Not thread-safe. */
final class StateTable {
  /** The maximum number of processes in the history; older processes are dropped. */
  private static final int MAX_PROCESSES = 1_000;

  private final Map<PartitionId, ReplicaState> replicas = new HashMap<>();
  private final Map<PartitionId, Long> durableEnds = new HashMap<>();
  private final Map<UUID, Integer> processes = new LinkedHashMap<>();
  private final Set<UUID> closed = new LinkedHashSet<>();
  private Optional<QuorumState> quorum = Optional.empty();
  private Optional<Long> registeredAt = Optional.empty();
  private boolean inDoubt;

  static StateTable of(List<StateEntry> entries) {
    var table = new StateTable();
    entries.forEach(table::apply);
    return table;
  }

  void apply(StateEntry entry) {
    switch (entry) {
      case StateEntry.Replica it -> replicas.put(it.partition(), it.state());
      case StateEntry.Quorum it -> quorum = Optional.of(it.state());
      case StateEntry.DurableEnd it -> durableEnds.put(it.partition(), it.end());
      case StateEntry.Removed it -> remove(it.partition());
      case StateEntry.Started it -> processes.put(it.process(), it.number());
      case StateEntry.Closed it -> closed.add(it.process());
      case StateEntry.Registered it -> registeredAt = Optional.of(it.offset());
      case StateEntry.InDoubt it -> inDoubt = it.value();
    }
  }

  private void remove(PartitionId partition) {
    replicas.remove(partition);
    durableEnds.remove(partition);
    if (partition.equals(PartitionId.METADATA)) {
      quorum = Optional.empty();
    }
  }

  /** Returns the entries from which an equal table can be rebuilt. */
  List<StateEntry> snapshot() {
    List<StateEntry> entries = new ArrayList<>(size());
    replicas.forEach((partition, state) -> entries.add(new StateEntry.Replica(partition, state)));
    durableEnds.forEach((partition, end) -> entries.add(new StateEntry.DurableEnd(partition, end)));
    processes.forEach((process, number) -> entries.add(new StateEntry.Started(process, number)));
    closed.forEach(process -> entries.add(new StateEntry.Closed(process)));
    quorum.ifPresent(state -> entries.add(new StateEntry.Quorum(state)));
    registeredAt.ifPresent(offset -> entries.add(new StateEntry.Registered(offset)));
    if (inDoubt) {
      entries.add(new StateEntry.InDoubt(true));
    }
    return entries;
  }

  /** Returns the approximate number of entries in a {@link #snapshot}. */
  int size() {
    return replicas.size() + durableEnds.size() + processes.size();
  }

  // ---- replicas ----

  Optional<ReplicaState> replica(PartitionId partition) {
    return Optional.ofNullable(replicas.get(partition));
  }

  /** Returns the partitions whose replicas have a state but no durable records. */
  Stream<PartitionId> emptyReplicas() {
    return replicas.keySet().stream().filter(partition -> durableEnd(partition) == 0);
  }

  Optional<QuorumState> quorum() {
    return quorum;
  }

  /**
   * Returns the stored durable end offset, or 0 if no offset is stored or the replica has no state.
   */
  long durableEnd(PartitionId partition) {
    boolean hasState =
        partition.equals(PartitionId.METADATA)
            ? quorum.isPresent()
            : replicas.containsKey(partition);
    return hasState ? durableEnds.getOrDefault(partition, 0L) : 0;
  }

  boolean isInDoubt() {
    return inDoubt;
  }

  /** Returns the entries that mark every replica and the quorum member as incomplete. */
  List<StateEntry> allIncomplete() {
    List<StateEntry> entries = new ArrayList<>();
    entries.add(new StateEntry.InDoubt(true));
    entries.add(new StateEntry.Quorum(QuorumState.UNKNOWN));
    replicas.forEach(
        (partition, state) -> entries.add(new StateEntry.Replica(partition, state.incomplete())));
    return entries;
  }

  // ---- processes ----

  /** Adds the newest process, and drops obsolete entries of earlier processes. */
  void start(UUID process) {
    int number = newestNumber() + 1;
    List<UUID> earlier = history().processes();
    earlier.subList(0, Math.max(0, earlier.size() - MAX_PROCESSES)).forEach(processes::remove);
    closed.clear();
    processes.put(process, number);
  }

  boolean containsProcess(UUID process) {
    return processes.containsKey(process);
  }

  /** Returns true if the table contains the last entry of {@code process}, or a later process. */
  boolean reachesEndOf(UUID process) {
    return closed.contains(process)
        || processes.getOrDefault(process, Integer.MAX_VALUE) < newestNumber();
  }

  private int newestNumber() {
    return processes.values().stream().max(Integer::compare).orElse(0);
  }

  DataDirectoryHistory history() {
    return new DataDirectoryHistory(
        processes.entrySet().stream()
            .sorted(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .toList(),
        registeredAt.orElse(-1L));
  }
}
