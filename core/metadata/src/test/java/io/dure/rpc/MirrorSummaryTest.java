package io.dure.rpc;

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
import static io.dure.rpc.SampleMirrors.topic;
import static io.dure.rpc.SampleMirrors.unreachable;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.MirrorFinding;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MirrorSummaryTest {
  private static MirrorSummary total(MirrorReport.Topic... topics) {
    return MirrorSummary.of(mirror(HEALTHY, topics));
  }

  @Test
  void totalsAddLagsAndTakeTheLongestTimes() {
    assertThat(total(orders(lagging(0, 0, 0), lagging(1, 5, 700), lagging(2, 6, 300))))
        .isEqualTo(
            new MirrorSummary(
                MirrorState.COPYING,
                Optional.empty(),
                3,
                0,
                Optional.of(11L),
                Optional.of(700L),
                Optional.of(200L),
                2_700,
                150));
    assertThat(total(orders(lagging(0, 0, 0))).state()).isEqualTo(MirrorState.IN_SYNC);
  }

  @Test
  void oneUnknownPartitionMakesTheLagUnknown() {
    MirrorSummary total = total(orders(lagging(0, 0, 0), silent(1)));

    assertThat(total.state()).isEqualTo(MirrorState.WAITING);
    assertThat(total.reason()).contains("Broker 1 has not reported the partition's progress.");
    assertThat(total.lag()).isEmpty();
    assertThat(total.behindMs()).isEmpty();
  }

  @Test
  void unreachableSourceIsNeverInSync() {
    MirrorSummary total = MirrorSummary.of(mirror(unreachable(), orders(lagging(0, 0, 0))));

    assertThat(total.state()).isEqualTo(MirrorState.WAITING);
    assertThat(total.reason()).contains("Connection refused.");
    assertThat(total.lag()).isEmpty();
    assertThat(total.behindMs()).isEmpty();
  }

  @Test
  void mirrorWithoutTopicsHasNoLag() {
    assertThat(total().state()).isEqualTo(MirrorState.WAITING);
    assertThat(total().lag()).isEmpty();
  }

  @Test
  void stopIsShownEvenIfMirrorIsPausedAndSourceUnreachable() {
    MirrorReport mirror =
        paused(mirror(unreachable(), orders(lagging(0, 0, 0), stopped(1, TRUNCATED))));

    assertThat(MirrorSummary.of(mirror).state()).isEqualTo(MirrorState.STOPPED);
    assertThat(MirrorSummary.of(mirror).reason()).contains(TRUNCATED.detail());
    assertThat(MirrorSummary.of(mirror).stopped()).isEqualTo(1);
    assertThat(MirrorSummary.of(mirror, orders(lagging(0, 0, 0))).state())
        .isEqualTo(MirrorState.PAUSED);
  }

  @Test
  void writableTopicsDoNotCountTowardsTheLag() {
    MirrorSummary total =
        total(
            topic("done", MirrorPhase.FAILED_OVER, stopped(0, TRUNCATED)),
            orders(lagging(0, 4, 9)));

    assertThat(total.lag()).contains(4L);
    assertThat(total.stopped()).isZero();
    assertThat(total.partitions()).isEqualTo(2);
  }

  @Test
  void phasesOfSwitchesAreShown() {
    assertThat(total(topic("a", MirrorPhase.CATCHING_UP, lagging(0, 4, 9))).state())
        .isEqualTo(MirrorState.PROMOTING);
    assertThat(total(topic("a", MirrorPhase.SEALING, sealed(0, 0))).state())
        .isEqualTo(MirrorState.PROMOTING);
    assertThat(total(topic("a", MirrorPhase.FAILING_OVER, stopped(0, TRUNCATED))).state())
        .isEqualTo(MirrorState.FAILING_OVER);
    assertThat(
            MirrorSummary.of(
                    mirror(unreachable(), topic("a", MirrorPhase.FAILED_OVER, sealed(0, 0))))
                .state())
        .isEqualTo(MirrorState.FAILED_OVER);
  }

  @Test
  void hugeLagsDoNotOverflow() {
    long huge = Long.MAX_VALUE - 100;

    assertThat(total(orders(lagging(0, huge, 1), lagging(1, huge, 1))).lag())
        .contains(Long.MAX_VALUE);
  }

  /** A response may use an eighth of the heap. */
  @Test
  void reportOfTenThousandPartitionsFitsInSmallHeap() {
    MirrorReport.Topic[] topics =
        IntStream.range(0, 10_000)
            .mapToObj(i ->
                topic("t".repeat(100) + i, MirrorPhase.FOLLOWING, failing(0, "p".repeat(500), 1)))
            .toArray(MirrorReport.Topic[]::new);
    var response =
        new MirrorAdminRequest.DescribeMirrors.Response(List.of(mirror(HEALTHY, topics)));

    ByteBuffer encoded =
        RequestCodec.encodeResponse(
            new MirrorAdminRequest.DescribeMirrors(Optional.empty()), response);

    assertThat(encoded.remaining()).isLessThan((64 << 20) / 8);
  }

  private static SyncStatus finding(MirrorFinding.Code code) {
    List<MirrorFinding> found = List.of(code.ofTopic("other", "Text."));
    return new SyncStatus(
        Optional.empty(),
        Optional.of(0L),
        List.of(),
        List.of("Text."),
        0,
        Optional.of(0L),
        0,
        List.of(),
        List.of(),
        found,
        Optional.of(0L));
  }

  @Test
  void mirrorWithADifferenceOrWithoutACoordinatorIsNotInSync() {
    var orders = SampleMirrors.orders(SampleMirrors.lagging(0, 0, 0));
    for (MirrorFinding.Code code : MirrorFinding.Code.values()) {
      assertThat(MirrorSummary.of(SampleMirrors.mirror(finding(code), orders)).state())
          .isEqualTo(
              code.kind() == MirrorFinding.Kind.NOTE
                  ? MirrorState.IN_SYNC
                  : MirrorState.INCOMPLETE);
    }
    var unknown =
        new MirrorReport(
            "old",
            "host:1",
            "id",
            MirrorOptions.DEFAULTS,
            false,
            Optional.empty(),
            false,
            Optional.empty(),
            List.of(orders),
            List.of());
    assertThat(MirrorSummary.of(unknown).state()).isEqualTo(MirrorState.INCOMPLETE);
    assertThat(MirrorProblems.of(unknown)).singleElement().asString().contains("did not respond");
  }

  @Test
  void topicThatTheSourceHasDeletedDoesNotHideTheLagOfOthers() {
    var other =
        SampleMirrors.topic(
            "other", MirrorPhase.FOLLOWING, SampleMirrors.failing(0, "Unknown topic.", 90_000));
    var orders = SampleMirrors.orders(SampleMirrors.lagging(0, 7, 100));
    SyncStatus gone = finding(MirrorFinding.Code.TOPIC_GONE);

    assertThat(MirrorSummary.of(SampleMirrors.mirror(gone, orders, other)).lag()).contains(7L);
    assertThat(MirrorSummary.of(SampleMirrors.mirror(gone, other)).lag()).isEmpty();
    assertThat(
            MirrorSummary.of(
                    SampleMirrors.mirror(finding(MirrorFinding.Code.TOPIC_DENIED), orders, other))
                .lag())
        .isEmpty();
  }
}
