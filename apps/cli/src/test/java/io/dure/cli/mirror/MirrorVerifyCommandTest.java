package io.dure.cli.mirror;

import static io.dure.cli.mirror.MirrorVerifyCommand.notCopied;
import static io.dure.cli.mirror.Reports.REACHABLE;
import static io.dure.cli.mirror.Reports.copying;
import static io.dure.cli.mirror.Reports.mirror;
import static io.dure.cli.mirror.Reports.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.MirrorFinding.Code;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.SampleMirrors;
import io.dure.rpc.SyncStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class MirrorVerifyCommandTest {
  private static MirrorReport report(SyncStatus sync, MirrorPhase phase) {
    return mirror(sync, topic("a", phase, copying(0, 7, 7)));
  }

  private static List<String> with(SyncStatus sync) {
    return notCopied(report(sync, MirrorPhase.FOLLOWING));
  }

  @Test
  void copiesAreKnownOnlyWhileTheSourceIsRead() {
    assertThat(with(REACHABLE)).isEmpty();
    assertThat(notCopied(report(REACHABLE, MirrorPhase.CATCHING_UP))).isEmpty();

    assertThat(
            List.of(
                SampleMirrors.paused(report(REACHABLE, MirrorPhase.FOLLOWING)),
                report(REACHABLE, MirrorPhase.SEALING),
                report(REACHABLE, MirrorPhase.FAILING_OVER),
                report(SampleMirrors.unreachable(), MirrorPhase.FOLLOWING)))
        .allSatisfy(it ->
            assertThat(notCopied(it)).singleElement().asString().contains("unknown", "--topics"));
  }

  @Test
  void onlyFindingsAboutTopicsCount() {
    assertThat(with(SampleMirrors.finding(List.of(Code.OFFSETS_AHEAD.of("app", "Ahead.")))))
        .isEmpty();
    // The status omits PARTITIONS_MISSING for a topic that has this finding.
    assertThat(
            with(SampleMirrors.finding(List.of(Code.SETTINGS_NOT_COPIED.ofTopic("a", "No room.")))))
        .containsExactly("No room.");
  }
}
