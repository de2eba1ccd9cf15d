package io.dure.doctor;

import static io.dure.rpc.SampleMirrors.HEALTHY;
import static io.dure.rpc.SampleMirrors.TRUNCATED;
import static io.dure.rpc.SampleMirrors.failing;
import static io.dure.rpc.SampleMirrors.lagging;
import static io.dure.rpc.SampleMirrors.mirror;
import static io.dure.rpc.SampleMirrors.orders;
import static io.dure.rpc.SampleMirrors.paused;
import static io.dure.rpc.SampleMirrors.sealed;
import static io.dure.rpc.SampleMirrors.silent;
import static io.dure.rpc.SampleMirrors.stopped;
import static io.dure.rpc.SampleMirrors.sync;
import static io.dure.rpc.SampleMirrors.topic;
import static io.dure.rpc.SampleMirrors.unreachable;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.CopyStop;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorProblems;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.SampleMirrors;
import io.dure.rpc.SyncStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MirrorCheckTest {
  private static List<String> findings(MirrorReport mirror) {
    var observations =
        new Observations(
            List.of(),
            List.of(),
            Optional.empty(),
            Map.of(),
            Map.of(),
            false,
            List.of(),
            MirrorProblems.of(mirror),
            Observations.Racks.NONE,
            Observations.Nodes.NONE);
    List<Finding> findings = Checkup.of(observations);
    assertThat(findings)
        .allSatisfy(it ->
            assertThat(FindingTexts.KOREAN.description(it) + FindingTexts.KOREAN.remedy(it))
                .contains("old")
                .doesNotContain("{"));
    return findings.stream()
        .map(it ->
            it.severity()
                + " "
                + FindingTexts.ENGLISH.description(it)
                + " "
                + FindingTexts.ENGLISH.remedy(it))
        .toList();
  }

  @Test
  void briefLagAndInterruptionsAreNotReported() {
    assertThat(
            findings(
                mirror(
                    HEALTHY,
                    orders(lagging(0, 900, 299_000), failing(1, "No leader.", 3_000), silent(2)))))
        .isEmpty();
  }

  @Test
  void stopsAreGroupedByCauseWithTheirRemedies() {
    var deleted = new CopyStop(CopyStop.Cause.RECORDS_DELETED, 3, "Offsets 3 to 8\nare gone.");

    assertThat(
            findings(
                mirror(
                    HEALTHY,
                    orders(stopped(0, deleted), stopped(1, TRUNCATED), stopped(2, TRUNCATED)))))
        .containsExactly(
            "HIGH Mirror old has stopped copying 2 partitions, including orders-1. The source ends at 40. "
                + TRUNCATED.remedy("old", "orders"),
            "HIGH Mirror old has stopped copying 1 partition: orders-0. Offsets 3 to 8\\nare gone. "
                + deleted.remedy("old", "orders"));
  }

  @Test
  void unreachableSourceIsReportedOnce() {
    assertThat(findings(mirror(unreachable(), orders(failing(0, "Timed out.", 900_000)))))
        .singleElement()
        .asString()
        .startsWith(
            "MEDIUM Mirror old cannot reach its source, so its lag is unknown. Connection refused.");
  }

  @Test
  void lastingLagAndErrorsAreReported() {
    assertThat(
            findings(
                mirror(
                    HEALTHY,
                    orders(lagging(0, 900, 420_000), failing(1, "Not authorized.", 20_000)))))
        .satisfiesExactly(
            it -> assertThat(it).contains("cannot copy 1 partition: orders-1. Not authorized."),
            it -> assertThat(it).contains("7 minutes behind its source on partition orders-0"));
  }

  @Test
  void blockersAndProblemsAreReported() {
    SyncStatus sync =
        sync(
            Optional.empty(), List.of("Stop a.", "Stop b."), List.of("Topic x exists."), List.of());

    assertThat(findings(mirror(sync, orders(lagging(0, 0, 0)))))
        .satisfiesExactly(
            it -> assertThat(it).contains("blocked by 2 conditions. The first").endsWith("Stop a."),
            it -> assertThat(it).contains("has 1 problem ").endsWith("Topic x exists."));
  }

  @Test
  void skippedRecordsAreNoProblemAndHideNone() {
    var found = new ArrayList<MirrorFinding>();
    for (int i = 0; i < 2 * MirrorFinding.MAX_ENTRIES; i++) {
      found.add(Code.RECORDS_SKIPPED.ofPartition("orders", i, "Skipped."));
    }
    assertThat(findings(mirror(SampleMirrors.finding(found), orders(lagging(0, 0, 0))))).isEmpty();

    found.add(Code.ACLS_KEPT.of("", "Kept."));
    assertThat(findings(mirror(SampleMirrors.finding(found), orders(lagging(0, 0, 0)))))
        .singleElement()
        .asString()
        .contains("has 1 problem ")
        .endsWith("Kept.");
  }

  @Test
  void pauseIsOnlyANote() {
    assertThat(findings(paused(mirror(unreachable(), orders(lagging(0, 900, 420_000))))))
        .singleElement()
        .asString()
        .startsWith("LOW Mirror old is paused.");
  }

  @Test
  void finishedMirrorReportsOnlyGrowthOfItsSource() {
    MirrorReport.Topic promoted = topic("orders", MirrorPhase.PROMOTED, sealed(0, 0));
    SyncStatus grown =
        sync(
            Optional.empty(),
            List.of(),
            List.of(),
            List.of(new SyncStatus.Growth("orders", 0, 100, 103)));

    assertThat(findings(mirror(unreachable(), promoted))).isEmpty();
    assertThat(findings(mirror(grown, promoted)))
        .singleElement()
        .asString()
        .startsWith("HIGH The source of mirror old has 3 offsets");
  }
}
