package io.dure.mirror.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.InternalTopics;
import io.dure.metadata.MirrorChange;
import io.dure.mirror.core.SourceRange;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.mirror.verify.Verifier;
import io.dure.model.CopyStop;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.SyncStatus;
import io.dure.rpc.TypedRequest;
import io.dure.rpc.Verification;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how a mirror's coordinator completes promotions and failovers. */
class SwitchTest {
  private static final SourcePartition ORDERS = new SourcePartition("orders", 0);
  private static final long ENOUGH_MS = 45_000;

  private final MirrorFixture node = new MirrorFixture();
  private final FakeSource source = node.source;

  @BeforeEach
  void follow() {
    source.create("orders", 10, 20);
    source.create("other", 5);
    source.commit("app", "orders", 7);
    node.loop.advance(100);
  }

  private void assertBlocked(String... words) {
    node.loop.advance(ENOUGH_MS);
    assertThat(node.phase("orders").isSwitching()).isTrue();
    assertThat(node.status().blockers()).anySatisfy(it -> assertThat(it).contains(words));
  }

  private void assertPromoted() {
    node.loop.advance(ENOUGH_MS);
    assertThat(node.status().blockers()).isEmpty();
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.PROMOTED);
  }

  private long offset(String group) {
    return node.offset(group, "orders").orElseThrow().offset();
  }

  private long sealedEnd(String topic, int partition) {
    PartitionId id = node.controller.partition(topic, partition).id();
    return node.image().mirrors().partition(id).seal().orElseThrow().end();
  }

  private void advanceUntil(MirrorPhase phase) {
    for (int ms = 0; node.phase("orders") != phase; ms++) {
      assertThat(ms).isLessThan(60_000);
      node.loop.advance(1);
    }
  }

  @Test
  void idleSourceIsPromotedAfterTheQuietPeriod() {
    node.promote();
    node.loop.advance(MirrorFixture.TIMING.quietMs() - 100L);
    assertThat(node.status().blockers()).singleElement().asString().contains("idle for 3s");

    node.loop.advance(1_500);
    assertThat(node.mirror().finished()).isTrue();
    assertThat(node.mirror().step()).isEqualTo(3);
    assertThat(offset("app")).isEqualTo(7);
  }

  @Test
  void producerAndConsumerWithoutMembershipBlock() {
    node.promote();
    for (int i = 1; i <= 10; i++) {
      source.writeTo("orders", 0, 10L + i);
      source.commit("app", "orders", i);
      node.loop.advance(2_000);
    }
    assertThat(node.mirror().step()).isEqualTo(1);
    assertThat(node.status().blockers())
        .satisfiesExactly(
            it -> assertThat(it).contains("'app' still commits"),
            it -> assertThat(it).contains("orders-0 is still written"));
    assertPromoted();
  }

  static Stream<Arguments> blockers() {
    return Stream.of(
        condition("lag of 6", it -> it.behind.put(ORDERS, 4L)),
        condition("but at 10 on the source", it -> it.behind.put(ORDERS, 12L)),
        condition(
            "open transaction on the source at offset 8",
            it -> it.source.ranges.put(ORDERS, new SourceRange(0, 10, 8))),
        condition(
            "before offset 2", it -> it.source.ranges.put(ORDERS, new SourceRange(2, 10, 10))),
        condition("'app' has members", it -> it.source.setActive("app", true)),
        condition(
            "'app' has offsets in an open",
            it ->
                it.source.groupOffsets.put(
                    "app", new Source.GroupOffsets(Map.of(), Set.of(ORDERS)))),
        condition("paused", it -> it.setPaused(true)),
        condition("--skip-deleted", it -> it.stop("orders", CopyStop.Cause.RECORDS_DELETED)),
        condition("no metadata", it -> it.source.failing.add("metadata")),
        condition("no offsets", it -> it.source.failing.add("offsets")),
        condition("no settings", it -> it.source.failing.add("settings")),
        condition("no groups", it -> it.source.failing.add("groups")),
        condition("no groupOffsets", it -> it.source.failing.add("groupOffsets")),
        condition("no acls", it -> it.source.failing.add("acls")),
        condition(
            "segment.ms",
            it ->
                it.source
                    .settings
                    .get("orders")
                    .put("segment.ms", new Source.SettingValue("0", true))),
        condition("'other' was deleted on", it -> it.source.topics.remove("other")),
        condition("created again", it -> it.source.create("other", 5)),
        condition(
            "another topic with that name",
            it -> {
              it.controller.create("local", 1, 1);
              it.source.create("local", 1);
            }),
        condition(
            "__consumer_offsets has no leader",
            it ->
                it.source.topics.put(
                    InternalTopics.OFFSETS,
                    new SourceMetadata.Topic(
                        InternalTopics.OFFSETS, TopicId.ZERO, true, List.of(Optional.empty())))),
        condition(
            "no responding leader",
            it -> it.loses = MirrorRequest.DescribeCopies.class::isInstance),
        condition(
            "coordinator in this cluster",
            it -> it.loses = MirrorRequest.CopyOffsets.class::isInstance));
  }

  private static Arguments condition(String blocker, Consumer<MirrorFixture> cause) {
    return Arguments.of(blocker, cause);
  }

  @ParameterizedTest(name = "{0}")
  @Tag("slow")
  @MethodSource("blockers")
  void conditionBlocksBeforeAnyPartitionIsSealed(String blocker, Consumer<MirrorFixture> cause) {
    cause.accept(node);
    node.promote();

    assertBlocked(blocker);
    assertThat(node.mirror().step()).isEqualTo(1);
  }

  @Test
  void activityOnOtherTopicsDoesNotBlockAPartialPromotion() {
    var other = new SourcePartition("other", 0);
    source.ranges.put(other, new SourceRange(0, 5, 2));
    source.setActive("busy", true);
    source.groupOffsets.put("busy", new Source.GroupOffsets(Map.of(), Set.of(other)));
    node.controller.create("local", 1, 1);
    source.create("local", 1);
    node.promote("orders");

    assertPromoted();
    assertThat(node.phase("other")).isEqualTo(MirrorPhase.FOLLOWING);
    source.commit("app", "orders", 9);
    source.commit("late", "other", 1);
    node.loop.advance(ENOUGH_MS);
    assertThat(offset("app")).isEqualTo(7);
    assertThat(node.offset("late", "other")).isPresent();
  }

  @Test
  void activeGroupsCanBeAllowed() {
    source.setActive("app", true);
    node.duringFinalCopy(() -> source.commit("app", "orders", 9));
    node.begin(false, true);

    assertPromoted();
    assertThat(node.mirror().step()).isEqualTo(3);
  }

  @Test
  void offsetThatCannotBeStoredBlocks() {
    source.groupOffsets.put(
        "app",
        new Source.GroupOffsets(
            Map.of(ORDERS, new MirrorRequest.CopiedOffset(9, "m".repeat(5_000))), Set.of()));
    node.begin(false, true);

    assertBlocked("'app'", "offset.metadata.max.bytes");
  }

  @Test
  void recordWrittenDuringTheFinalCheckIsCopied() {
    node.duringFinalCopy(() -> source.writeTo("orders", 1, 21));
    node.promote();

    assertPromoted();
    assertThat(sealedEnd("orders", 1)).isEqualTo(21);
  }

  @Test
  void offsetCommittedDuringTheFinalCheckIsCopied() {
    node.duringFinalCopy(() -> source.commit("app", "orders", 9));
    node.promote();

    assertPromoted();
    assertThat(offset("app")).isEqualTo(9);
  }

  @Test
  void groupCreatedDuringTheFinalCheckIsCopied() {
    node.duringFinalCopy(() -> source.commit("new", "orders", 9));
    node.promote();

    assertPromoted();
    assertThat(offset("new")).isEqualTo(9);
  }

  @Test
  void partitionAddedDuringTheFinalCheckIsCopied() {
    node.duringFinalCopy(() -> source.addPartition("orders", 4));
    node.promote();

    assertPromoted();
    assertThat(sealedEnd("orders", 2)).isEqualTo(4);
  }

  @Test
  void settingChangedAfterTheSealIsCopied() {
    node.promote();
    advanceUntil(MirrorPhase.SEALING);
    source.settings.get("orders").put("retention.ms", new Source.SettingValue("5", true));

    assertPromoted();
    assertThat(node.controller.topic("orders").configs()).containsEntry("retention.ms", "5");
  }

  @Test
  void topicThatOnlyOneBrokerKnowsIsNotMissed() {
    source.create("new", 4);
    source.unknownToFirst.add("new");
    node.promote();
    assertBlocked("'new'");

    source.unknownToFirst.clear();
    assertPromoted();
    assertThat(sealedEnd("new", 0)).isEqualTo(4);
  }

  @Test
  void failedComparisonBlocksWithoutFrequentAttempts() {
    node.verification = Verification.State.FAILED;
    node.promote();
    node.loop.advance(600_000);

    assertBlocked("cannot be compared", "offset 3");
    assertThat(node.mirror().step()).isBetween(30L, 55L);
  }

  @Test
  void newPromotionForgetsTheAttemptsOfAnEarlierOne() {
    node.verification = Verification.State.FAILED;
    node.promote();
    assertBlocked("cannot be compared");
    node.verification = Verification.State.EQUAL;
    node.change(new MirrorChange.CancelPromotion(node.mirror().id(), node.mirror().step()));
    node.promote();
    node.loop.advance(5_000);

    assertThat(node.mirror().finished()).isTrue();
  }

  /** Behind a source's quota, a request that waited in the leader's queue would time out. */
  @Test
  void leaderGetsOnlyTheComparisonsThatItExecutesAtOnce() {
    List<Long> pending = new ArrayList<>();
    node.before(
        MirrorRequest.Verify.class,
        () ->
            pending.add(node.sent.stream().filter(MirrorRequest.Verify.class::isInstance).count()));

    node.promote();
    node.loop.advance(ENOUGH_MS);

    assertThat(pending).containsExactly((long) Verifier.MAX_ACTIVE_PARTS);
    assertThat(node.mirror().finished()).isTrue();
  }

  @Test
  void pauseDuringTheFinalCheckEndsItWithoutContactingTheSource() {
    node.before(
        MirrorRequest.Verify.class,
        () -> {
          node.setPaused(true);
          source.queries = 0;
        });
    node.promote();

    assertBlocked("paused");
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.CATCHING_UP);
    assertThat(source.queries).isZero();
  }

  /** The first coordinator's final copy is still in the network when the second one finishes. */
  @Test
  void lateOffsetsOfAnEarlierControllerCannotUndoTheFinalCopy() {
    node.promote();
    advanceUntil(MirrorPhase.SEALING);
    node.loses =
        request -> {
          node.isController &= !(request instanceof MirrorRequest.CopyOffsets);
          return !node.isController;
        };
    node.loop.advance(2_000);
    TypedRequest<?> late = node.sent.getLast();
    assertThat(late).isInstanceOf(MirrorRequest.CopyOffsets.class);

    source.commit("app", "orders", 9);
    node.isController = true;
    node.loses =
        request -> {
          if (request instanceof MirrorRequest.Change(MirrorChange.Advance it, _)
              && it.phase() == MirrorPhase.PROMOTED) {
            node.deliver(late);
          }
          return false;
        };

    assertPromoted();
    assertThat(offset("app")).isEqualTo(9);
  }

  /** At each request: loses it, replaces the controller, and delivers all earlier ones again. */
  @Test
  void promotionSurvivesAFailureAtEveryRequest() {
    int requests = Integer.MAX_VALUE;
    for (int failing = 0; failing < requests; failing++) {
      var run = new MirrorFixture();
      run.source.create("orders", 10);
      run.source.commit("app", "orders", 7);
      run.loop.advance(100);
      run.source.commit("app", "orders", 3);
      var remaining = new AtomicInteger(failing);
      run.loses =
          request -> {
            // The listings of all shards count as one request.
            if (!(request instanceof MirrorRequest.ListLocalOffsets it && it.shard() > 0)) {
              run.isController &= remaining.getAndDecrement() != 0;
            }
            return !run.isController;
          };
      run.promote();
      run.loop.advance(6_000);
      if (run.isController) {
        assertThat(failing).isGreaterThan(10);
        requests = failing;
      }
      List<TypedRequest<?>> earlier = List.copyOf(run.sent).reversed();
      run.isController = true;
      run.loses =
          _ -> {
            earlier.forEach(run::deliver);
            return false;
          };
      run.loop.advance(ENOUGH_MS);

      assertThat(run.phase("orders")).as("failure %d", failing).isEqualTo(MirrorPhase.PROMOTED);
      assertThat(run.offset("app", "orders").orElseThrow().offset())
          .as("failure %d", failing)
          .isEqualTo(3);
    }
  }

  @Test
  void failoverWaitsForTheSealsAndDoesNotContactTheSource() {
    node.leadersSeal = false;
    node.stop("orders", CopyStop.Cause.SOURCE_TRUNCATED);
    node.begin(true, false);
    source.queries = 0;
    assertBlocked("orders-1");
    assertThat(source.queries).isZero();

    node.setPaused(true);
    node.leadersSeal = true;
    node.seal();
    node.loop.advance(1_000);
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.FAILED_OVER);
    assertThat(source.queries).isZero();
  }

  @Test
  void growthAfterThePromotionRemainsReported() {
    node.promote();
    assertPromoted();
    assertThat(node.status().grown()).isEmpty();
    assertThat(node.status().offsetsAgeMs()).isEmpty();
    assertThat(node.status().problems()).isEmpty();

    source.writeTo("orders", 1, 22);
    source.addPartition("orders", 1);
    node.loop.advance(ENOUGH_MS);
    source.topics.remove("orders");
    node.loop.advance(ENOUGH_MS);

    assertThat(node.status().grown())
        .containsExactly(
            new SyncStatus.Growth("orders", 1, 20, 22), new SyncStatus.Growth("orders", 2, 0, 1));
  }

  @Test
  void otherChangesOfTheSourceAfterThePromotionAreReported() {
    node.promote();
    assertPromoted();
    source.writeTo("orders", 0, 3);
    source.create("other", 5);
    source.create("new", 0);
    node.loop.advance(ENOUGH_MS);

    assertThat(node.image().topic("new")).isEmpty();
    assertThat(node.status().problems())
        .satisfiesExactly(
            it -> assertThat(it).contains("'new'"),
            it -> assertThat(it).contains("'other' was created again"),
            it -> assertThat(it).contains("orders-0", "ends at 3"));
  }

  @Test
  void finalCheckAsksTheLeaderOfTheLatestEpoch() {
    var old = Optional.of(new SourceMetadata.Leader(FakeSource.FIRST, 1));
    var current = Optional.of(new SourceMetadata.Leader(FakeSource.SECOND, 2));

    assertThat(
            SwitchReader.withLatestLeaders(
                metadata(List.of(old, current, current)),
                metadata(List.of(current, old, Optional.empty()))))
        .isEqualTo(metadata(List.of(current, current, current)));
  }

  private static SourceMetadata metadata(List<Optional<SourceMetadata.Leader>> leaders) {
    return new SourceMetadata(
        "source",
        Map.of(),
        Map.of("t", new SourceMetadata.Topic("t", TopicId.ZERO, false, leaders)),
        Map.of());
  }

  @Test
  void differenceBlocksUntilItIsAcceptedByNameAndThenRemains() {
    node.controller.create("local", 1, 1);
    source.create("local", 1);
    source.setActive("app", true);
    accept("TOPIC_NOT_COPIED:other", "GROUP_ACTIVE");
    assertBlocked("--accept TOPIC_NOT_COPIED:local");

    accept("TOPIC_NOT_COPIED:local", "GROUP_ACTIVE");
    assertPromoted();
    assertThat(node.mirror().remaining())
        .extracting(it -> it.code() + ":" + it.name())
        .containsExactly("TOPIC_NOT_COPIED:local", "GROUP_ACTIVE:app");
  }

  @Test
  void acceptedFailureDoesNotSkipTheFinalCopyOfOffsets() {
    source.failing.add("acls");
    accept("ACLS_NOT_COPIED");
    advanceUntil(MirrorPhase.SEALING);
    source.commit("app", "orders", 9);

    assertPromoted();
    assertThat(offset("app")).isEqualTo(9);
  }

  private void accept(String... differences) {
    node.change(
        new MirrorChange.BeginSwitch(
            node.mirror().id(),
            node.mirror().step(),
            false,
            Optional.empty(),
            false,
            List.of(differences)));
  }

  @Test
  void failoverKeepsTheProblemsAndTheAgeOfTheLastPass() {
    source.failing.add("groups");
    node.loop.advance(ENOUGH_MS);
    source.failing.add("metadata");
    node.loop.advance(ENOUGH_MS);
    node.begin(true, false);
    node.loop.advance(1_000);

    assertThat(node.mirror().remaining())
        .extracting(MirrorFinding::code)
        .containsExactly(MirrorFinding.Code.READING_OLD, MirrorFinding.Code.GROUPS_UNKNOWN);
  }

  @Test
  void checkForFurtherWritesAgesWhileAPartitionCannotBeRead() {
    node.promote();
    assertPromoted();
    assertThat(node.status().grownAgeMs().orElseThrow()).isLessThan(6_000);

    source.failing.add("offsets");
    node.loop.advance(ENOUGH_MS);
    assertThat(node.status().grownAgeMs().orElseThrow()).isGreaterThanOrEqualTo(ENOUGH_MS);
  }

  @Test
  void newControllerReportsThatItHasNotReadTheSource() {
    node.isController = false;
    node.loop.advance(1_000);
    node.isController = true;

    assertThat(node.status().problemCodes())
        .extracting(MirrorFinding::code)
        .containsExactly(MirrorFinding.Code.READING_OLD);
    node.loop.advance(1_000);
    assertThat(node.status().problemCodes()).isEmpty();
  }
}
