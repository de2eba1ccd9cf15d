package io.dure.sim.sweep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.sim.Trace;
import io.dure.sim.Violation;
import io.dure.sim.sweep.History.Ending;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A fixed sample of the sweep; {@code ./dev sim --sweep} runs all cases. */
class SweepTest {
  @Test
  @Tag("slow")
  void smallSampleHasNoViolation() {
    assertSampleHasNoViolation(401);
  }

  @Test
  @Tag("soak")
  void sampleHasNoViolation() {
    assertSampleHasNoViolation(61);
  }

  private static void assertSampleHasNoViolation(int oneIn) {
    var report = new SweepReport(System.out);

    Sweep.run(new Sweep.Selection("", "", "", oneIn), 1, report);

    assertThat(report.failures()).isEmpty();
    assertThat(report.caseCount()).isGreaterThan(20_000 / oneIn);
  }

  /** Verifies that the checks can fail, and that this fault is undetectable. */
  @Test
  void rollbackLosesRecordsOnlyWithoutElectionWait() {
    Recording recording =
        HistoryRun.record(new History(Workload.JOURNALED, Ending.IDLE), Trace.DISCARD);
    Fault rollback =
        Faults.of(recording).stream()
            .filter(fault -> fault.path().equals(Fault.WHOLE_DISK))
            .filter(fault -> UndetectableFaults.includes(recording, fault))
            .findFirst()
            .orElseThrow();

    assertThat(CaseRun.run(recording, rollback, true, Trace.DISCARD)).isFalse();
    assertThatThrownBy(() -> CaseRun.run(recording, rollback, false, Trace.DISCARD))
        .isInstanceOf(Violation.class)
        .hasMessageContaining("acknowledged records are lost");
  }

  @Test
  @Tag("soak")
  void replicaWithLostTailLeadsIfUnverifiedMajorityIsBehind() {
    assertNoViolation(new Sweep.Selection("replicated-killed", Fault.WHOLE_DISK, "restore", 1));
  }

  @Test
  void logAheadOfBothStateFilesKeepsItsRank() {
    assertCasePasses("journaled-killed:truncate:replica-states%:512");
  }

  @Test
  void olderCopyOfOneOfTwoReplicasLosesAPlannedElection() {
    assertCasePasses("pair-stopped:restore:.:36", "with the election wait");
  }

  @Test
  void journalIsReplayedAfterLossOfBothMarks() {
    assertCasePasses("journaled-rebooted:delete:%/unflushed");
  }

  @Test
  @Tag("slow")
  void metadataLogWithAHoleBelowItsSnapshotAcceptsRecords() {
    assertCasePasses("tiered-rebooted:restore:%/%.log:1");
  }

  private static void assertCasePasses(String name) {
    assertCasePasses(name, "without the election wait");
  }

  private static void assertCasePasses(String name, String condition) {
    var trace = new ByteArrayOutputStream();

    SweepMain.run(List.of("--case", name), new PrintStream(trace, true, StandardCharsets.UTF_8));

    assertThat(trace.toString(StandardCharsets.UTF_8))
        .contains(condition)
        .endsWith(name + " passed\n");
  }

  @Test
  @Tag("slow")
  void flippedTimeIndexCausesNoWrongLookup() {
    assertNoViolation(new Sweep.Selection("flushed-killed", ".timeindex", "flip", 1));
  }

  @Test
  @Tag("slow")
  void flippedSegmentCausesNoWrongLookup() {
    assertNoViolation(
        new Sweep.Selection("flushed-idle", "t-1/00000000000000000006.log", "flip", 1));
  }

  private static void assertNoViolation(Sweep.Selection selection) {
    var report = new SweepReport(System.out);

    Sweep.run(selection, 1, report);

    assertThat(report.failures()).isEmpty();
    assertThat(report.caseCount()).isPositive();
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({
    "--case flushed-killed:delete:t-0, 0",
    "--case flushed-killed:delete:missing, 2",
    "--history missing, 2",
    "--sample 0, 2",
    "--history, 2"
  })
  void commandReturnsStatus(String arguments, int status) {
    var out = new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);

    assertThat(SweepMain.run(List.of(arguments.split(" ")), out)).isEqualTo(status);
  }
}
