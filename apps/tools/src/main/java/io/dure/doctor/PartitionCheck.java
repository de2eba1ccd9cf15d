package io.dure.doctor;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.doctor.Observations.Partition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the partitions that are unavailable or under-replicated, and the brokers that lag. */
final class PartitionCheck {
  /**
   * The time for which a replica may be out of sync before it is reported. Elections and restarts
   * cause brief lag.
   */
  private static final long OUT_OF_SYNC_GRACE_MS = 10_000;

  private final List<Partition> partitions;
  private final List<Finding> findings = new ArrayList<>();

  /** The brokers that are offline although they are live, because no controller can fence them. */
  private final Set<Integer> unfenced;

  private final Set<Integer> online;
  private final boolean lacksController;

  private PartitionCheck(Observations observations, Set<Integer> live) {
    partitions = observations.partitions();
    lacksController = observations.lacksController();
    unfenced = lacksController ? observations.nodes().unresponsive() : Set.of();
    online = new HashSet<>(live);
    online.removeAll(unfenced);
  }

  static List<Finding> of(
      Observations observations,
      Set<Integer> live,
      List<BrokenLink> brokenLinks,
      Set<String> lost) {
    var check = new PartitionCheck(observations, live);
    check.availability(lost);
    check.followers(brokenLinks, DamageCheck.unreadablePartitions(observations));
    return check.findings;
  }

  private void availability(Set<String> lost) {
    List<Partition> offline = new ArrayList<>();
    List<Partition> rejecting = new ArrayList<>();
    List<Partition> alone = new ArrayList<>();
    List<Partition> behind = new ArrayList<>();
    for (Partition partition : partitions) {
      long onlineCount = partition.replicas().stream().filter(online::contains).count();
      if (partition.leader().filter(leader -> !unfenced.contains(leader)).isEmpty()) {
        offline.add(partition);
      } else if (onlineCount < partition.quorum()
          || (partition.hasSoleVoter() && lacksController)) {
        rejecting.add(partition);
      } else if (partition.hasSoleVoter()) {
        alone.add(partition);
      } else if (!isWithinGrace(partition)
          && !partition.moving()
          && !partition.replicas().stream().allMatch(it -> isInSync(it, partition))) {
        behind.add(partition);
      }
    }
    offline.removeIf(it -> lost.contains(it.name()));
    report(Code.PARTITION_OFFLINE, Severity.HIGH, offline);
    report(Code.WRITES_REFUSED, Severity.HIGH, rejecting);
    report(Code.WRITES_ON_ONE_DISK, Severity.MEDIUM, alone);
    report(Code.UNDER_REPLICATED, Severity.MEDIUM, behind);
  }

  private static boolean isWithinGrace(Partition partition) {
    return partition.unhealthyForMs().filter(ms -> ms < OUT_OF_SYNC_GRACE_MS).isPresent();
  }

  private boolean isInSync(int replica, Partition partition) {
    return partition.inSync().contains(replica) && !unfenced.contains(replica);
  }

  /**
   * Reports the count of the partitions, some of their names (user topics first), and the brokers
   * with out-of-sync replicas.
   */
  private void report(Code code, Severity severity, List<Partition> affected) {
    if (affected.isEmpty()) {
      return;
    }
    Set<Integer> missing = new TreeSet<>();
    for (Partition partition : affected) {
      partition.replicas().stream().filter(it -> !isInSync(it, partition)).forEach(missing::add);
    }
    if (code == Code.PARTITION_OFFLINE
        && (!online.containsAll(missing) || affected.stream().anyMatch(Partition::hasSoleVoter))) {
      // A running broker need not be started, and a suspended replica cannot lead.
      missing.removeAll(online);
    }
    if (missing.isEmpty()) {
      // The last in-sync replicas are online, but have lost records.
      affected.forEach(it -> missing.addAll(it.replicas()));
    }
    findings.add(
        new Finding(
            code,
            severity,
            Map.of(
                "count", String.valueOf(affected.size()),
                "partitions", Checkup.names(affected),
                "brokers", Checkup.numbers(List.copyOf(missing)))));
  }

  /**
   * Finds online brokers on which at least half of the follower replicas are out of sync, which
   * indicates a slow disk or network. A replica whose link to its leader is broken does not count,
   * because the link explains its lag. Nor does one whose leader has corrupt records.
   */
  private void followers(List<BrokenLink> brokenLinks, Set<String> unreadable) {
    Map<Integer, Integer> followers = new TreeMap<>();
    Map<Integer, Integer> lagging = new TreeMap<>();
    for (Partition partition : partitions) {
      if (partition.leader().isEmpty() || unreadable.contains(partition.name())) {
        continue;
      }
      int leader = partition.leader().get();
      for (int replica : partition.replicas()) {
        if (replica != leader
            && brokenLinks.stream().noneMatch(link -> link.connects(leader, replica))) {
          followers.merge(replica, 1, Integer::sum);
          if (!partition.inSync().contains(replica) && !isWithinGrace(partition)) {
            lagging.merge(replica, 1, Integer::sum);
          }
        }
      }
    }
    followers.forEach((broker, count) -> {
      int behind = lagging.getOrDefault(broker, 0);
      if (online.contains(broker) && behind * 2 >= count) {
        findings.add(
            new Finding(
                Code.SLOW_FOLLOWER,
                Severity.MEDIUM,
                Map.of(
                    "broker", String.valueOf(broker),
                    "behind", String.valueOf(behind),
                    "copies", String.valueOf(count))));
      }
    });
  }
}
