package io.dure.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.client.ClusterView.Partition;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.rpc.ReplicaReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Tests a partition with replicas on brokers 1, 2 and 3, and a replica that is being added on
 * broker 4. Broker 3 is offline.
 */
class SurvivingReplicasTest {
  private static final int INCOMPLETE = -2;

  private final Map<Integer, ReplicaReport> reports = new HashMap<>();

  private SurvivingReplicas survivors() {
    var partition =
        new Partition(
            "orders",
            0,
            Optional.empty(),
            List.of(1, 2, 3, 4),
            List.of(1, 2, 3),
            List.of(4),
            List.of());
    return new SurvivingReplicas(partition, Set.of(1, 2, 4), reports);
  }

  private static ReplicaReport complete(int joinedEpoch, long end) {
    return new ReplicaReport(
        joinedEpoch, joinedEpoch, 10, end, 2048, Optional.empty(), Optional.empty());
  }

  private List<String> lines() {
    return survivors().rows().stream()
        .map(row -> row.stream().map(Cell::text).collect(Collectors.joining("|")))
        .toList();
  }

  @Test
  void joinedEpochTakesPrecedenceOverEndOffset() {
    reports.put(1, complete(6, 90));
    reports.put(2, complete(7, 80));

    assertThat(survivors().wouldLead()).contains(2);
    assertThat(survivors().missingRecords()).isEqualTo(10);
    assertThat(lines())
        .containsExactly(
            "orders-0|1|live|10|89|6|2.0 KB|undamaged",
            "orders-0|2|live|10|79|7|2.0 KB|undamaged; would become leader (10 records behind"
                + " the longest replica)",
            "orders-0|3|offline|-|-|-|-|unknown",
            "orders-0|4|live|-|-|-|-|unknown");
  }

  @Test
  void replicaOnAReplacedDiskIsLostWithItsRecords() {
    reports.put(
        1, new ReplicaReport(INCOMPLETE, -1, 0, 0, 0, Optional.of("incomplete"), Optional.empty()));
    reports.put(2, complete(7, 80));

    assertThat(survivors().lost()).containsExactly(1, 3);
    assertThat(survivors().lossHint())
        .contains("orders-0 loses any records from offset 80 onward, which only brokers 1, 3 had.");
  }

  @Test
  void adviceIsGivenOnlyWhenNoReplicaSurvives() {
    SurvivingReplicas some = survivors();
    var none = new SurvivingReplicas(some.partition(), Set.of(5), Map.of());

    assertThat(SurvivingReplicas.unrecoverableHint(List.of(some))).isEmpty();
    assertThat(SurvivingReplicas.unrecoverableHint(List.of(some, none)))
        .hasValueSatisfying(advice ->
            assertThat(advice)
                .startsWith("No replica survives for orders-0.")
                .endsWith("and delete the topic."));
  }

  @Test
  void tieIsBrokenByReplicaOrder() {
    reports.put(2, complete(7, 80));
    reports.put(1, complete(7, 80));

    assertThat(survivors().wouldLead()).contains(1);
    assertThat(survivors().missingRecords()).isZero();
  }

  @Test
  void incompleteReplicaLeadsOnlyIfNoCompleteReplicaSurvives() {
    reports.put(
        1,
        new ReplicaReport(
            INCOMPLETE,
            7,
            0,
            95,
            1,
            Optional.of("incomplete: a file is shorter"),
            Optional.empty()));
    assertThat(survivors().wouldLead()).contains(1);
    assertThat(lines().getFirst()).contains("incomplete: a file is shorter; would become leader");

    reports.put(2, complete(3, 50));
    assertThat(survivors().wouldLead()).contains(2);
    assertThat(survivors().missingRecords()).isEqualTo(45);
  }

  @Test
  void addingReplicaLeadsOnlyIfNoOtherReplicaJoinedAnEpoch() {
    reports.put(4, complete(-1, 40));
    reports.put(
        1,
        new ReplicaReport(
            INCOMPLETE,
            -1,
            0,
            0,
            0,
            Optional.of("incomplete: a file is missing"),
            Optional.empty()));
    assertThat(survivors().wouldLead()).contains(4);

    reports.put(2, complete(3, 30));
    assertThat(survivors().wouldLead()).contains(2);
    assertThat(survivors().missingRecords()).isEqualTo(10);
  }

  /** A broker of release 0.2.0 reports no remote records, and would not keep them. */
  @Test
  void remoteRecordsAreKeptOnlyIfTheFutureLeaderReportsThem() {
    reports.put(1, new ReplicaReport(6, 6, 0, 90, 1, Optional.empty(), Optional.of(3_000L)));
    assertThat(survivors().remoteHint())
        .contains("orders-0 keeps its records in tiered storage, up to offset 2999.");

    reports.put(2, complete(7, 80));
    assertThat(survivors().remoteHint()).isEmpty();
  }

  @Test
  void replicaOnFailedDiskNeverLeads() {
    reports.put(
        1,
        new ReplicaReport(
            INCOMPLETE,
            -1,
            -1,
            -1,
            0,
            Optional.of("its disk has failed: I/O error"),
            Optional.empty()));

    assertThat(survivors().wouldLead()).isEmpty();
    assertThat(survivors().failedBrokers()).containsExactly(1);
    assertThat(survivors().surviving()).containsExactly(2, 4);
    assertThat(survivors().lost()).containsExactly(1, 3);
    assertThat(lines().getFirst())
        .isEqualTo("orders-0|1|live|-|-|-|-|its disk has failed: I/O error");
  }
}
