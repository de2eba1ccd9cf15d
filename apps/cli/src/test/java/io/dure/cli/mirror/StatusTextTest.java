package io.dure.cli.mirror;

import static io.dure.cli.mirror.Reports.REACHABLE;
import static io.dure.cli.mirror.Reports.copying;
import static io.dure.cli.mirror.Reports.mirror;
import static io.dure.cli.mirror.Reports.sealed;
import static io.dure.cli.mirror.Reports.stopped;
import static io.dure.cli.mirror.Reports.sync;
import static io.dure.cli.mirror.Reports.topic;
import static io.dure.cli.mirror.Reports.unreachable;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.terminal.TerminalOutput;
import io.dure.model.CopyStop;
import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.SampleMirrors;
import io.dure.rpc.SyncStatus;
import io.dure.text.Json;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StatusTextTest {
  private static String text(MirrorReport mirror) {
    var bytes = new ByteArrayOutputStream();
    new StatusText(TerminalOutput.to(bytes), mirror).print();
    return bytes.toString(StandardCharsets.UTF_8);
  }

  @Test
  void switchOmitsFindingsAboutPartitionsOfOtherTopics() {
    var partition = Reports.sealed(0, 1, Optional.empty());
    var a = Reports.topic("a", MirrorPhase.PROMOTED, partition);
    var b = Reports.topic("b", MirrorPhase.PROMOTED, partition);
    var findings =
        List.of(
            Code.RECORDS_SKIPPED.of("a-0", "Of a."),
            Code.RECORDS_SKIPPED.of("b-0", "Of b."),
            Code.ACLS_ADAPTED.of("", "Of all."));
    var mirror =
        new MirrorReport(
            "old",
            "",
            "",
            MirrorOptions.DEFAULTS,
            false,
            Optional.empty(),
            false,
            Optional.empty(),
            List.of(a, b),
            findings);

    assertThat(String.join("\n", StatusText.remaining(mirror, List.of(a))))
        .contains("Of a.", "Of all.")
        .doesNotContain("Of b.");
    assertThat(text(mirror)).contains("Of a.", "Of b.");
  }

  @Test
  void barIsFullOnlyWithoutLag() {
    assertThat(
            text(mirror(REACHABLE, topic("a", MirrorPhase.FOLLOWING, copying(0, 9_999, 10_000)))))
        .contains("#.] 99%  lag 1 record, 30s behind", "offsets of 2 groups copied 4s ago");
    assertThat(text(mirror(REACHABLE, topic("a", MirrorPhase.FOLLOWING, copying(0, 0, 0)))))
        .contains("#] 100%  lag 0 records");
  }

  @Test
  void unreachableSourceHasUnknownLag() {
    MirrorReport mirror =
        mirror(
            sync(Optional.of("No \u001b[2J route."), List.of()),
            topic("a", MirrorPhase.FOLLOWING, unreachable(0, 7, 7)));

    assertThat(text(mirror))
        .contains(
            "lag unknown, last contact 20s ago",
            "Connection refused.",
            "problem: No \\u001b[2J route.")
        .doesNotContain("%", "lag 0");
    assertThat(Json.write(MirrorJson.of(mirror)))
        .contains("\"lag\":null")
        .doesNotContain("\"lag\":0");
  }

  @Test
  void everyStoppedPartitionIsShownAndOthersAreLimited() {
    var stop = new CopyStop(CopyStop.Cause.RECORDS_DELETED, 3, "Offsets 3 to 8 are gone.");
    MirrorReport.Partition[] partitions =
        IntStream.range(0, 100)
            .mapToObj(i -> i % 2 == 0 ? stopped(i, stop) : copying(i, 0, i))
            .toArray(MirrorReport.Partition[]::new);

    String text = text(mirror(REACHABLE, topic("a", MirrorPhase.FOLLOWING, partitions)));

    assertThat(text.lines().filter(it -> it.endsWith(stop.detail()))).hasSize(50);
    assertThat(text)
        .contains("a-99 ", "30 other partitions")
        .containsOnlyOnce("--skip-deleted")
        .doesNotContain("a-1 ");
  }

  @Test
  void growthAfterTheSwitchIsAWarning() {
    SyncStatus grown = sync(Optional.empty(), List.of(new SyncStatus.Growth("a", 0, 7, 10)));

    assertThat(text(mirror(grown, topic("a", MirrorPhase.PROMOTED, sealed(0, 7, Optional.of(7L))))))
        .contains("WARNING", "a-0: offsets 7 to 9");
  }

  @Test
  void skippedRecordsAreANote() {
    SyncStatus sync =
        SampleMirrors.finding(
            List.of(
                Code.RECORDS_SKIPPED.ofPartition("a", 0, "Skipped."),
                Code.NO_ACL.of("a", "No ACL.")));

    assertThat(text(mirror(sync, topic("a", MirrorPhase.FOLLOWING, copying(0, 7, 7)))))
        .contains("note: Skipped.", "problem: No ACL.")
        .containsOnlyOnce("Skipped.");
  }
}
