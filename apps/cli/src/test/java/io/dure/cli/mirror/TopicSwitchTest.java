package io.dure.cli.mirror;

import static io.dure.model.MirrorPhase.CATCHING_UP;
import static io.dure.model.MirrorPhase.FAILED_OVER;
import static io.dure.model.MirrorPhase.FAILING_OVER;
import static io.dure.model.MirrorPhase.FOLLOWING;
import static io.dure.model.MirrorPhase.PROMOTED;
import static io.dure.model.MirrorPhase.SEALING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorAdminRequest.Changed;
import io.dure.rpc.MirrorAdminRequest.SwitchMirror;
import io.dure.rpc.MirrorReport;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class TopicSwitchTest implements TopicSwitch.Observer {
  private static final Changed ACCEPTED = new Changed(List.of("a"));
  private static final SwitchMirror PROMOTE =
      new SwitchMirror("old", List.of(), false, false, List.of());
  private static final SwitchMirror FAIL_OVER =
      new SwitchMirror("old", List.of(), true, false, List.of());

  private final List<String> failures = new ArrayList<>();

  @Override
  public void waiting(MirrorReport mirror) {}

  @Override
  public void unavailable(String reason) {
    failures.add(reason);
  }

  private static MirrorReport in(MirrorPhase phase) {
    return Reports.mirror(Reports.REACHABLE, Reports.topic("a", phase));
  }

  private boolean await(ScriptedAdmin admin, SwitchMirror request, MirrorReport first)
      throws Exception {
    return new TopicSwitch(admin, request, first, List.of("a")).await(60_000, 0, this);
  }

  @Test
  void waitSurvivesUnavailableAndStaleBrokers() throws Exception {
    var lost = new TimeoutException("no response");
    var admin =
        ScriptedAdmin.of(
            lost, ACCEPTED, in(CATCHING_UP), lost, in(FOLLOWING), in(SEALING), in(PROMOTED));

    assertThat(await(admin, PROMOTE, in(FOLLOWING))).isTrue();
    assertThat(failures).containsExactly("no response", "no response");
    assertThat(admin.requests).filteredOn(PROMOTE::equals).hasSize(2);
  }

  @Test
  void promotionInProgressIsNotRestarted() throws Exception {
    var admin = ScriptedAdmin.of(in(SEALING), in(PROMOTED));

    assertThat(await(admin, PROMOTE, in(CATCHING_UP))).isTrue();
    assertThat(admin.requests).doesNotContain(PROMOTE);
  }

  @Test
  void failoverOrNewOptionReplacesPromotionInProgress() throws Exception {
    for (SwitchMirror request :
        List.of(FAIL_OVER, new SwitchMirror("old", List.of(), false, true, List.of()))) {
      var admin = ScriptedAdmin.of(ACCEPTED, in(request.failover() ? FAILED_OVER : PROMOTED));

      assertThat(await(admin, request, in(CATCHING_UP))).isTrue();
      assertThat(admin.requests).contains(request);
    }
  }

  @Test
  void wholePromotionFinishesMirrorAfterPromotionThatNamedEveryTopic() throws Exception {
    MirrorReport unfinished =
        Reports.mirror(false, Reports.REACHABLE, Reports.topic("a", PROMOTED));
    var admin = ScriptedAdmin.of(unfinished, ACCEPTED, in(PROMOTED));

    assertThat(await(admin, PROMOTE, in(CATCHING_UP))).isTrue();
    assertThat(admin.requests).contains(PROMOTE);
  }

  @Test
  void canceledPromotionIsReportedAndNotRequestedAgain() {
    var admin = ScriptedAdmin.of(ACCEPTED, in(CATCHING_UP), in(FOLLOWING));

    assertThatThrownBy(() -> await(admin, PROMOTE, in(FOLLOWING)))
        .hasMessageContainingAll("promotion was canceled", "still read-only: topic a");
    assertThat(admin.requests).containsOnlyOnce(PROMOTE);
  }

  @Test
  void rejectionIsReportedUnlessAnEarlierAttemptSucceeded() throws Exception {
    var rejected = new InvalidRequestException("rejected");

    assertThat(await(ScriptedAdmin.of(rejected, in(FAILED_OVER)), FAIL_OVER, in(FOLLOWING)))
        .isTrue();
    assertThatThrownBy(
            () -> await(ScriptedAdmin.of(rejected, in(FAILING_OVER)), PROMOTE, in(FAILING_OVER)))
        .isSameAs(rejected);
  }

  @Test
  void timeoutKeepsTheLastReport() throws Exception {
    var change =
        new TopicSwitch(
            ScriptedAdmin.of(ACCEPTED, in(CATCHING_UP)), PROMOTE, in(FOLLOWING), List.of("a"));

    assertThat(change.await(0, 0, this)).isFalse();
    assertThat(change.isRequested()).isTrue();
    assertThat(change.report()).isEqualTo(in(CATCHING_UP));
  }
}
