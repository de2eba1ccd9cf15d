package io.dure.doctor;

import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.doctor.Observations.Partition;
import io.dure.doctor.Observations.Racks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks the placement of replicas and voters in racks. The findings are notes, because a cluster
 * in two racks may be intended.
 */
final class RackCheck {
  private RackCheck() {}

  static List<Finding> of(Observations observations) {
    Racks racks = observations.racks();
    Set<String> names = Set.copyOf(racks.byBroker().values());
    List<Finding> findings = new ArrayList<>();
    if (names.size() > 1) {
      byMajorityRack(observations.partitions(), racks)
          .forEach((rack, partitions) ->
              findings.add(
                  Finding.of(
                      Code.RACK_HAS_MAJORITY,
                      Severity.LOW,
                      "rack",
                      rack,
                      "count",
                      String.valueOf(partitions.size()),
                      "partitions",
                      Checkup.names(partitions))));
      observations
          .quorum()
          .map(Observations.Quorum::voters)
          .filter(voters -> voters.size() > 1)
          .flatMap(voters -> majorityRack(voters, racks))
          .ifPresent(rack ->
              findings.add(Finding.of(Code.RACK_HAS_VOTER_MAJORITY, Severity.LOW, "rack", rack)));
    }
    String withoutRack =
        observations.brokers().stream()
            .map(Observations.Broker::id)
            .filter(
                id -> racks.of(id).isEmpty() && !observations.nodes().controllerOnly().contains(id))
            .map(String::valueOf)
            .collect(Collectors.joining(", "));
    if (!names.isEmpty() && !withoutRack.isEmpty()) {
      findings.add(Finding.of(Code.RACK_MISSING, Severity.LOW, "brokers", withoutRack));
    }
    for (String rack : racks.leaders().names()) {
      if (!names.contains(rack)) {
        findings.add(Finding.of(Code.LEADER_RACK_EMPTY, Severity.LOW, "rack", rack));
      }
    }
    return findings;
  }

  /**
   * Ignores partitions that are being reassigned, and single replicas, which have their own
   * finding.
   */
  private static Map<String, List<Partition>> byMajorityRack(
      List<Partition> partitions, Racks racks) {
    Map<String, List<Partition>> byRack = new TreeMap<>();
    for (Partition partition : partitions) {
      if (partition.replicas().size() > 1 && !partition.moving()) {
        majorityRack(partition.replicas(), racks)
            .ifPresent(rack -> byRack.computeIfAbsent(rack, _ -> new ArrayList<>()).add(partition));
      }
    }
    return byRack;
  }

  private static Optional<String> majorityRack(List<Integer> brokers, Racks racks) {
    List<String> used = brokers.stream().flatMap(broker -> racks.of(broker).stream()).toList();
    return used.stream()
        .filter(rack -> Collections.frequency(used, rack) > brokers.size() / 2)
        .findFirst();
  }
}
