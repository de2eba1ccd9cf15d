package io.dure.cli.mirror;

import static io.dure.cli.mirror.Reports.REACHABLE;
import static io.dure.cli.mirror.Reports.mirror;
import static io.dure.cli.mirror.Reports.sealed;
import static io.dure.cli.mirror.Reports.topic;
import static io.dure.cli.mirror.Reports.unreachable;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.CopySeal;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.SyncStatus;
import io.dure.text.Json;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FailoverLossTest {
  private static final MirrorReport BEFORE =
      mirror(
          REACHABLE,
          topic("a", MirrorPhase.FOLLOWING, unreachable(0, 10, 15), unreachable(1, 7, 7)));

  @Test
  void lossIsStatedAsOfTheLastContact() {
    assertThat(String.join("\n", FailoverLoss.of(BEFORE, BEFORE.topics()).records()))
        .contains(
            "5 records",
            "20s before",
            "later records are lost too",
            "a-0: offsets 10 to 14",
            "copied 4s before",
            "skips its backlog",
            "queue reset")
        .doesNotContain("a-1");
  }

  @Test
  void missingSchemasAreMentionedUnlessTheirCopyIsKnownToBeComplete() {
    var behind = topic("_schemas", MirrorPhase.FOLLOWING, unreachable(0, 7, 7));
    var complete = topic("_schemas", MirrorPhase.FAILED_OVER, sealed(0, 7, Optional.of(7L)));

    assertThat(FailoverLoss.of(mirror(REACHABLE, behind), List.of(behind)).records())
        .anyMatch(it -> it.contains("may lack their schemas"));
    assertThat(FailoverLoss.of(mirror(REACHABLE, complete), List.of(complete)).records())
        .noneMatch(it -> it.contains("schemas"));
    assertThat(FailoverLoss.of(BEFORE, BEFORE.topics()).records())
        .noneMatch(it -> it.contains("schemas"));
  }

  @Test
  void lossIsRepeatedOnlyIfItDiffersFromThePreview() {
    FailoverLoss expected = FailoverLoss.of(BEFORE, BEFORE.topics());
    FailoverLoss smaller =
        FailoverLoss.of(
            BEFORE, List.of(topic("a", MirrorPhase.FAILED_OVER, sealed(0, 12, Optional.of(15L)))));

    assertThat(expected.recordsAfter(expected.records())).isEmpty();
    assertThat(expected.recordsAfter(List.of())).isEqualTo(expected.records());
    assertThat(smaller.recordsAfter(expected.records())).isEqualTo(smaller.records());
  }

  private static String repeated(SyncStatus sync, long sourceEndAtContact) {
    var after = topic("a", MirrorPhase.FAILED_OVER, sealed(0, 10, Optional.of(sourceEndAtContact)));
    return Json.write(FailoverLoss.of(mirror(sync, after), List.of(after)).asMap());
  }

  @Test
  void lossIsALowerBoundUntilTheSourceIsReadAgain() {
    var unread =
        new SyncStatus(
            Optional.of("Refused."),
            Optional.empty(),
            List.of(),
            List.of(),
            0,
            Optional.empty(),
            0,
            List.of(),
            List.of(),
            List.of(),
            Optional.empty());
    var grown = Reports.sync(Optional.empty(), List.of(new SyncStatus.Growth("a", 0, 10, 110)));

    assertThat(repeated(unread, 10)).startsWith("{\"lostOffsets\":0,\"lostOffsetsExact\":false");
    assertThat(repeated(grown, 10)).startsWith("{\"lostOffsets\":100,\"lostOffsetsExact\":true");
    assertThat(repeated(REACHABLE, 10)).startsWith("{\"lostOffsets\":0,\"lostOffsetsExact\":true");
    assertThat(repeated(REACHABLE, 15)).startsWith("{\"lostOffsets\":5,\"lostOffsetsExact\":false");
  }

  @Test
  void partitionWithoutContactMakesTheLossUnknown() {
    var open = new CopySeal.OpenTransaction(42, (short) 3, 8);
    var after =
        topic(
            "a",
            MirrorPhase.FAILED_OVER,
            sealed(0, 10, Optional.of(15L), open),
            sealed(1, 7, Optional.empty()));

    FailoverLoss loss = FailoverLoss.of(BEFORE, List.of(after));

    assertThat(loss.records()).anyMatch(it -> it.contains("unknown for partition a-1"));
    assertThat(loss.transactions()).contains("  a-0: producer 42, epoch 3, from offset 8");
    assertThat(Json.write(loss.asMap()))
        .startsWith("{\"lostOffsets\":null,")
        .contains("\"lostOffsets\":5");
  }
}
