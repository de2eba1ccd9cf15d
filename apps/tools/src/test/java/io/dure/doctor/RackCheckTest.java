package io.dure.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.LeaderRacks;
import io.dure.doctor.Finding.Code;
import io.dure.doctor.Finding.Severity;
import io.dure.doctor.Observations.Broker;
import io.dure.doctor.Observations.Partition;
import io.dure.doctor.Observations.Quorum;
import io.dure.doctor.Observations.Racks;
import io.dure.doctor.Observations.Reachability;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RackCheckTest {
  private static final Map<Integer, String> THREE_RACKS =
      Map.of(1, "a", 2, "a", 3, "b", 4, "b", 5, "c");

  private static Partition partition(int index, int leader, boolean moving, Integer... on) {
    return new Partition(
        "t",
        index,
        Optional.of(leader),
        List.of(on),
        List.of(on),
        on.length / 2 + 1,
        Optional.empty(),
        moving,
        Optional.empty(),
        false,
        false);
  }

  private static List<Finding> check(
      Map<Integer, String> racks, List<String> leaderRacks, Partition... partitions) {
    return check(racks, leaderRacks, Optional.empty(), partitions);
  }

  private static List<Finding> checkVoters(Map<Integer, String> racks, Integer... voters) {
    return check(
        racks, List.of(), Optional.of(new Quorum(Optional.of(1), List.of(voters), Map.of())));
  }

  private static List<Finding> check(
      Map<Integer, String> racks,
      List<String> leaderRacks,
      Optional<Quorum> quorum,
      Partition... partitions) {
    List<Broker> brokers =
        IntStream.rangeClosed(1, 5)
            .mapToObj(id ->
                ObservedBrokers.of(
                    id,
                    "host:" + id,
                    true,
                    new Reachability.Reachable(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty()))
            .toList();
    return Checkup.of(
        new Observations(
            brokers,
            List.of(partitions),
            quorum,
            Map.of(),
            Map.of(),
            true,
            List.of(),
            List.of(),
            new Racks(racks, new LeaderRacks(leaderRacks)),
            Observations.Nodes.NONE));
  }

  @Test
  void eachRackWithMajorityHasOneFinding() {
    List<Finding> findings =
        check(
            THREE_RACKS,
            List.of(),
            partition(0, 1, false, 1, 2, 3),
            partition(1, 5, false, 5, 3, 4),
            partition(2, 2, false, 2, 1),
            partition(3, 1, false, 1, 3, 5));

    assertThat(findings)
        .filteredOn(it -> it.code() != Code.TWO_REPLICAS)
        .containsExactly(
            Finding.of(
                Code.RACK_HAS_MAJORITY,
                Severity.LOW,
                "rack",
                "a",
                "count",
                "2",
                "partitions",
                "t-0, t-2"),
            Finding.of(
                Code.RACK_HAS_MAJORITY,
                Severity.LOW,
                "rack",
                "b",
                "count",
                "1",
                "partitions",
                "t-1"));
    assertThat(FindingTexts.ENGLISH.description(findings.getLast()))
        .startsWith("Rack b holds a majority of the replicas of 1 partition: t-1.");
  }

  @Test
  void rackWithMajorityOfVotersIsReported() {
    assertThat(checkVoters(Map.of(1, "a", 2, "b", 3, "c", 4, "a", 5, "a"), 1, 2, 3, 4, 5))
        .containsExactly(Finding.of(Code.RACK_HAS_VOTER_MAJORITY, Severity.LOW, "rack", "a"));
    assertThat(checkVoters(THREE_RACKS, 1, 2, 3, 4, 5)).isEmpty();
    assertThat(checkVoters(Map.of(1, "a", 2, "a", 3, "a", 4, "a", 5, "a"), 1, 2, 3)).isEmpty();
  }

  @Test
  void minorityAndMovingPartitionsAreNotReported() {
    assertThat(
            check(
                THREE_RACKS,
                List.of(),
                partition(0, 1, false, 1, 2, 3, 4, 5),
                partition(1, 1, false, 1, 2, 3, 5),
                partition(2, 1, true, 1, 2, 3)))
        .isEmpty();
    assertThat(check(THREE_RACKS, List.of(), partition(0, 1, false, 1)))
        .extracting(Finding::code)
        .containsExactly(Code.SINGLE_COPY);
  }

  @Test
  void clusterWithFewerThanTwoRacksIsNotReported() {
    Partition partition = partition(0, 1, false, 1, 2, 3);

    assertThat(check(Map.of(), List.of(), partition)).isEmpty();
    assertThat(check(Map.of(1, "a", 2, "a", 3, "a", 4, "a", 5, "a"), List.of(), partition))
        .isEmpty();
  }

  @Test
  void preferredLeaderFollowsLeaderRacks() {
    assertThat(check(THREE_RACKS, List.of("b", "a"), partition(0, 3, false, 5, 1, 3))).isEmpty();
    assertThat(check(THREE_RACKS, List.of("b", "a"), partition(0, 5, false, 5, 1, 3)))
        .extracting(Finding::code)
        .containsExactly(Code.LEADERS_UNEVEN);
  }

  @Test
  void leaderRackWithoutBrokersIsReported() {
    assertThat(check(THREE_RACKS, List.of("d", "a")))
        .containsExactly(Finding.of(Code.LEADER_RACK_EMPTY, Severity.LOW, "rack", "d"));
  }

  @Test
  void brokersWithoutARackAreReportedIfOthersHaveOne() {
    assertThat(check(Map.of(1, "a", 2, "b", 4, "c"), List.of()))
        .containsExactly(Finding.of(Code.RACK_MISSING, Severity.LOW, "brokers", "3, 5"));
  }
}
