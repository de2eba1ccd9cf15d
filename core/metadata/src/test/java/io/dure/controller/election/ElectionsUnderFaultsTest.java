package io.dure.controller.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that elections terminate and never lose committed records, for any schedule and any
 * faults.
 */
class ElectionsUnderFaultsTest {
  private static final int SEEDS = Seeds.scaled(300);

  @Test
  @Tag("slow")
  @Tag("seeds")
  void leadersHaveAllCommittedRecordsAndPreferredReplicaEventuallyLeads() {
    long appointments = 0;
    long plannedReturns = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      try {
        ElectionsUnderFaults run = new ElectionsUnderFaults(seed);
        run.run(3_000);
        assertThat(run.heal()).as("progress after healing").isTrue();
        appointments += run.appointments;
        plannedReturns += run.plannedReturns;
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
    assertThat(appointments).isGreaterThan(SEEDS * 5L);
    assertThat(plannedReturns).isGreaterThan(SEEDS / 3);
  }
}
