package io.dure.controller.election;

import io.dure.base.Assurance;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.VotingSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Delays partition elections that have a bare majority while {@link Assurance#requiresWait}, and
 * reports these waits for all partitions together.
 *
 * <p>The wait restarts whenever the missing broker responds for another replica, because it may
 * still be opening its logs. Partitions count the wait of the metadata quorum toward their own. An
 * offline broker that is not a voter can cause a second wait.
 */
final class MissingReplicaWaits {
  /**
   * Shorter waits are not reported, because brokers that start together do not respond
   * simultaneously.
   */
  private static final long REPORT_AFTER_MS = 1_000;

  private record Wait(Set<NodeId> missing, long sinceMs) {}

  private final ControllerContext context;
  private final long activatedMs;

  /** At most one entry for each open election. */
  private final Map<PartitionId, Wait> waits = new HashMap<>();

  /** For each missing broker, the number of elections that wait for it. */
  private final Map<NodeId, Integer> awaited = new TreeMap<>();

  /** The time at which each broker last responded for a replica. */
  private final Map<NodeId, Long> respondedMs = new HashMap<>();

  /** A wait for a broker that the next tick reports. */
  private Optional<Wait> unreported = Optional.empty();

  private Optional<Wait> quorumWait = Optional.empty();

  /**
   * The missing brokers that have been reported since the last time that no election was waiting.
   */
  private final Set<NodeId> reported = new TreeSet<>();

  private final Set<NodeId> expiredBrokers = new TreeSet<>();
  private int expiredPartitions;
  private long lastExpiredMs;

  MissingReplicaWaits(ControllerContext context) {
    this.context = context;
    this.activatedMs = context.nowMs();
  }

  /** Records that the election of this controller has already waited for these brokers. */
  void onQuorumWaited(ControllerEvent.QuorumWaited event) {
    quorumWait = Optional.of(new Wait(event.missing(), event.sinceMs()));
  }

  /** Records progress of a broker that may be opening its replicas, which restarts its waits. */
  void onResponse(NodeId broker) {
    respondedMs.put(broker, context.nowMs());
  }

  /** Returns whether an election with enough responses has to wait, and starts its wait. */
  boolean checkAndStartWait(PartitionElection election, PartitionImage partition) {
    long waitMs = context.settings().uncleanRestartWaitMs();
    Set<NodeId> missing = waitMs == 0 ? Set.of() : awaitedReplicas(election, partition);
    if (missing.isEmpty()) {
      return false;
    }
    Wait before = waits.get(partition.id());
    long sinceMs = before == null ? startMs(missing) : before.sinceMs();
    for (NodeId node : missing) {
      if (context.image().isLive(node)) {
        sinceMs = Math.max(sinceMs, respondedMs.getOrDefault(node, sinceMs));
      }
    }
    if (context.nowMs() - sinceMs < waitMs) {
      var wait = new Wait(missing, sinceMs);
      forget(partition.id());
      waits.put(partition.id(), wait);
      missing.forEach(node -> awaited.merge(node, 1, Integer::sum));
      if (context.nowMs() - sinceMs >= REPORT_AFTER_MS && !reported.containsAll(missing)) {
        unreported = Optional.of(wait);
      }
      return true;
    }
    expiredBrokers.addAll(missing);
    expiredPartitions++;
    lastExpiredMs = context.nowMs();
    return false;
  }

  /** Discards the wait of a partition whose election has ended. */
  void forget(PartitionId partition) {
    Wait wait = waits.remove(partition);
    if (wait != null) {
      wait.missing()
          .forEach(node -> awaited.computeIfPresent(node, (_, n) -> n > 1 ? n - 1 : null));
    }
  }

  /**
   * Returns the start time of a wait. Time that the metadata quorum has just spent waiting for the
   * same brokers counts toward it.
   */
  private long startMs(Set<NodeId> missing) {
    return quorumWait
        .filter(wait -> wait.missing().containsAll(missing))
        .filter(_ -> context.nowMs() - activatedMs < context.settings().uncleanRestartWaitMs())
        .map(Wait::sinceMs)
        .orElse(context.nowMs());
  }

  private Set<NodeId> awaitedReplicas(PartitionElection election, PartitionImage partition) {
    Map<NodeId, Assurance> responses = election.assurances(context, partition);
    if (!responses.containsValue(Assurance.UNVERIFIED)) {
      return Set.of();
    }
    responses.replaceAll((node, assurance) ->
        assurance == Assurance.CURRENT && isOutOfSync(partition, node)
            ? Assurance.INTACT
            : assurance);
    Set<NodeId> missing = new TreeSet<>();
    for (VotingSet set : partition.votingSets()) {
      List<Assurance> ofSet =
          set.voters().stream().filter(responses::containsKey).map(responses::get).toList();
      if (Assurance.requiresWait(ofSet, set.requiredResponses(), set.voters().size())) {
        set.voters().stream().filter(node -> !responses.containsKey(node)).forEach(missing::add);
      }
    }
    return missing;
  }

  /**
   * Returns whether the leader has reported that it continued without the replica. An epoch starts
   * with only its leader in the ISR, which implies nothing about the followers.
   */
  private static boolean isOutOfSync(PartitionImage partition, NodeId node) {
    return partition.inSync().size() > 1 && !partition.inSync().contains(node);
  }

  /** Reports brokers that are newly awaited, and waits that have expired. */
  void tick() {
    long nowMs = context.nowMs();
    if (expiredPartitions > 0 && nowMs - lastExpiredMs >= REPORT_AFTER_MS) {
      context.emit(
          new ControllerEffect.WaitExpired(List.copyOf(expiredBrokers), expiredPartitions));
      expiredBrokers.clear();
      expiredPartitions = 0;
    }
    if (waits.isEmpty()) {
      reported.clear();
    } else if (unreported.isPresent()) {
      reported.addAll(awaited.keySet());
      long endMs = unreported.get().sinceMs() + context.settings().uncleanRestartWaitMs();
      context.emit(
          new ControllerEffect.WaitsForReplicas(
              List.copyOf(reported), waits.size(), Math.max(0, endMs - nowMs)));
    }
    unreported = Optional.empty();
  }
}
