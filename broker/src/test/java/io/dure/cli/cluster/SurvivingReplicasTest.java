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
 * Tests a partition with replicas on brokers 1, 2 and 3, and one that is being added on broker 4.
 * Broker 3 is away.
 */
class SurvivingReplicasTest {
  private static final int INCOMPLETE = -2;

  private final Map<Integer, ReplicaReport> told = new HashMap<>();

  private SurvivingReplicas left() {
    var partition =
        new Partition(
            "orders",
            0,
            Optional.empty(),
            List.of(1, 2, 3, 4),
            List.of(1, 2, 3),
            List.of(4),
            List.of());
    return new SurvivingReplicas(partition, Set.of(1, 2, 4), told);
  }

  private static ReplicaReport complete(int joinedEpoch, long end) {
    return new ReplicaReport(joinedEpoch, joinedEpoch, 10, end, 2048, Optional.empty());
  }

  private List<String> lines() {
    return left().rows().stream()
        .map(row -> row.stream().map(Cell::text).collect(Collectors.joining("|")))
        .toList();
  }

  @Test
  void theLastEpochJoinedDecidesBeforeTheEnd() {
    told.put(1, complete(6, 90));
    told.put(2, complete(7, 80));

    assertThat(left().wouldLead()).contains(2);
    assertThat(left().lacking()).isEqualTo(10);
    assertThat(lines())
        .containsExactly(
            "orders-0|1|live|10|89|6|2.0 KB|complete",
            "orders-0|2|live|10|79|7|2.0 KB|complete; would lead, and lacks 10 records that the"
                + " longest has",
            "orders-0|3|away|-|-|-|-|not known",
            "orders-0|4|live|-|-|-|-|not known");
  }

  @Test
  void whereNoReplicaIsLeftTheUserIsToldWhatRemainsToDo() {
    SurvivingReplicas some = left();
    var none = new SurvivingReplicas(some.partition(), Set.of(5), Map.of());

    assertThat(SurvivingReplicas.adviceWhereNoneIsLeft(List.of(some))).isEmpty();
    assertThat(SurvivingReplicas.adviceWhereNoneIsLeft(List.of(some, none)))
        .hasValueSatisfying(advice ->
            assertThat(advice)
                .startsWith("No copy is left of orders-0:")
                .endsWith("then delete the topic."));
  }

  @Test
  void ofEqualsTheFirstLeads() {
    told.put(2, complete(7, 80));
    told.put(1, complete(7, 80));

    assertThat(left().wouldLead()).contains(1);
    assertThat(left().lacking()).isZero();
  }

  @Test
  void anIncompleteCopyLeadsOnlyWhereNoOtherIsLeft() {
    told.put(
        1,
        new ReplicaReport(INCOMPLETE, 7, 0, 95, 1, Optional.of("incomplete: a file is shorter")));
    assertThat(left().wouldLead()).contains(1);
    assertThat(lines().getFirst()).contains("incomplete: a file is shorter; would lead");

    told.put(2, complete(3, 50));
    assertThat(left().wouldLead()).contains(2);
    assertThat(left().lacking()).isEqualTo(45);
  }

  @Test
  void aCopyThatIsBeingMadeLeadsWhereItHoldsMost() {
    told.put(4, complete(-1, 40));
    told.put(
        1,
        new ReplicaReport(INCOMPLETE, -1, 0, 0, 0, Optional.of("incomplete: a file is missing")));
    assertThat(left().wouldLead()).contains(4);

    told.put(2, complete(3, 30));
    assertThat(left().wouldLead()).contains(2);
    assertThat(left().lacking()).isEqualTo(10);
  }

  @Test
  void aCopyWhoseDiskHasFailedNeverLeads() {
    told.put(
        1,
        new ReplicaReport(
            INCOMPLETE, -1, -1, -1, 0, Optional.of("its disk has failed: I/O error")));

    assertThat(left().wouldLead()).isEmpty();
    assertThat(left().outOfUse()).containsExactly(1);
    assertThat(left().left()).containsExactly(2, 4);
    assertThat(left().lost()).containsExactly(1, 3);
    assertThat(lines().getFirst())
        .isEqualTo("orders-0|1|live|-|-|-|-|its disk has failed: I/O error");
  }
}
