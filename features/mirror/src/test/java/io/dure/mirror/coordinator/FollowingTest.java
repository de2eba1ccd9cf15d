package io.dure.mirror.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.group.StoredOffset;
import io.dure.metadata.MirrorChange;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.CopyStop;
import io.dure.model.MirrorOptions;
import io.dure.rpc.MirrorRequest;
import io.dure.rpc.SyncStatus;
import io.dure.rpc.TypedRequest;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.text.PrintableText;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a mirror's coordinator copies topics, settings, group offsets and ACLs. */
class FollowingTest {
  private static final long SYNC_MS = MirrorFixture.TIMING.syncMs() + 100L;
  private static final long SLOW_MS = MirrorFixture.TIMING.slowSyncMs() + SYNC_MS;
  private static final Acl READ =
      new Acl(
          ResourcePattern.literal(ResourceType.TOPIC, "orders"),
          "User:a",
          "*",
          AclOperation.READ,
          PermissionType.ALLOW);

  private final MirrorFixture node = new MirrorFixture();
  private final FakeSource source = node.source;

  @BeforeEach
  void createSource() {
    source.create("orders", 10, 20);
    source.commit("app", "orders", 7);
  }

  private Map<String, String> configs() {
    return node.controller.topic("orders").configs();
  }

  private long offset() {
    return node.offset("app", "orders").orElseThrow().offset();
  }

  @Test
  void newMirrorIsCopiedAtOnce() {
    source.acls.add(READ);
    node.loop.advance(100);

    assertThat(node.controller.topic("orders").partitions()).hasSize(2);
    assertThat(configs()).containsEntry("retention.ms", "-1");
    assertThat(node.image().acls().contains(READ)).isTrue();
    StoredOffset stored = node.offset("app", "orders").orElseThrow();
    assertThat(List.of(stored.offset(), stored.leaderEpoch(), stored.metadata()))
        .containsExactly(7L, -1, "m");
    SyncStatus status = node.status();
    assertThat(status.problems()).isEmpty();
    assertThat(List.of(status.groups(), status.acls())).containsExactly(1, 1);
    assertThat(status.offsetsAgeMs()).contains(100L);
  }

  @Test
  void unchangedSourceCausesNoWrites() {
    source.acls.add(READ);
    node.loop.advance(100);
    node.sent.clear();
    node.loop.advance(3 * SLOW_MS);

    assertThat(node.offsetWrites).isEqualTo(1);
    assertThat(node.sent).noneMatch(it -> it instanceof MirrorRequest.Change);
  }

  @Test
  void offsetsOfATopicThatIsCreatedAgainDuringTheRoundAreNotCopied() {
    var racing = new MirrorFixture();
    racing.source.create("orders", 10);
    racing.source.commit("app", "orders", 7);
    racing.loop.advance(100);
    racing.source.beforeRead =
        () -> {
          racing.source.create("orders", 10);
          racing.source.commit("app", "orders", 9);
        };
    racing.loop.advance(SYNC_MS);

    assertThat(racing.offset("app", "orders").orElseThrow().offset()).isEqualTo(7);
  }

  @Test
  void topicIsNotCreatedWithoutItsSettings() {
    source.failing.add("settings");
    node.loop.advance(SYNC_MS);
    assertThat(node.status().problems())
        .singleElement()
        .asString()
        .contains("'orders'", "no settings");

    source.failing.clear();
    source.settings.get("orders").remove("retention.ms");
    node.loop.advance(SYNC_MS);
    assertThat(node.image().topic("orders")).isEmpty();

    source.settings.get("orders").put("retention.ms", new Source.SettingValue("5", false));
    node.loop.advance(SYNC_MS);
    assertThat(configs()).containsEntry("retention.ms", "5");
    assertThat(node.status().problems()).isEmpty();
  }

  @Test
  void partitionsAndOverridesFollow() {
    source.settings.get("orders").put("segment.ms", new Source.SettingValue("9000", true));
    node.loop.advance(100);
    assertThat(configs()).containsEntry("segment.ms", "9000");

    source.addPartition("orders", 0);
    node.loop.advance(SYNC_MS);
    assertThat(node.controller.topic("orders").partitions()).hasSize(3);

    source.settings.get("orders").put("segment.ms", new Source.SettingValue("1", false));
    node.loop.advance(SLOW_MS);
    assertThat(configs()).doesNotContainKey("segment.ms");
  }

  @Test
  void offsetIsCappedAtTheCopyThenRaisedAndFollowsAReset() {
    node.behind.put(new SourcePartition("orders", 0), 4L);
    node.loop.advance(100);
    assertThat(offset()).isEqualTo(4);

    node.behind.clear();
    node.loop.advance(SYNC_MS);
    assertThat(offset()).isEqualTo(7);

    source.commit("app", "orders", 2);
    node.loop.advance(SYNC_MS);
    assertThat(offset()).isEqualTo(2);
  }

  @Test
  void lateOffsetsAreCorrected() {
    node.loop.advance(100);
    List<TypedRequest<?>> early = List.copyOf(node.sent);
    source.commit("app", "orders", 9);
    node.loop.advance(SYNC_MS);
    early.forEach(node::deliver);
    assertThat(offset()).isEqualTo(7);

    node.loop.advance(SLOW_MS);
    assertThat(offset()).isEqualTo(9);
  }

  @Test
  void recreatedTopicKeepsItsOffsetsAndSettings() {
    node.loop.advance(100);
    source.create("orders", 3, 3, 3);
    source.settings.get("orders").put("retention.ms", new Source.SettingValue("5", true));
    source.commit("app", "orders", 1);
    node.loop.advance(SLOW_MS);

    assertThat(offset()).isEqualTo(7);
    assertThat(configs()).containsEntry("retention.ms", "-1");
    assertThat(node.status().problems())
        .singleElement()
        .asString()
        .contains("created again", "--recopy");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void offsetsAreNotCopiedIfTheirTopicCannotBeIdentifiedAfterTheRead(boolean isDenied) {
    node.loop.advance(100);
    source.beforeRead =
        () -> {
          source.beforeRead = () -> {};
          source.create("orders", 3, 3, 3);
          source.commit("app", "orders", 1);
          if (isDenied) {
            source.denied.add("orders");
          } else {
            source.topics.remove("orders");
          }
        };
    node.loop.advance(SLOW_MS);

    assertThat(offset()).isEqualTo(7);
  }

  @Test
  void offsetsOfATruncatedSourceAreNotCopied() {
    node.loop.advance(100);
    node.stop("orders", CopyStop.Cause.SOURCE_TRUNCATED);
    source.commit("app", "orders", 9);
    node.loop.advance(SYNC_MS);

    assertThat(offset()).isEqualTo(7);
  }

  @Test
  void offsetsOfADifferentSourceAreNotCopied() {
    node.loop.advance(100);
    node.stop("orders", CopyStop.Cause.RECORDS_DIFFER);
    source.commit("app", "orders", 9);
    node.loop.advance(SYNC_MS);

    assertThat(offset()).isEqualTo(7);
  }

  @Test
  void deletionsAreReportedAndNotPassedOn() {
    node.loop.advance(100);
    source.topics.clear();
    source.groups.clear();
    node.loop.advance(SLOW_MS);

    assertThat(offset()).isEqualTo(7);
    assertThat(node.status().problems())
        .singleElement()
        .asString()
        .contains("deleted on the source");
  }

  @Test
  void ageOfOffsetsGrowsWhileAGroupCannotBeCopied() {
    node.loop.advance(100);
    source.failing.add("groupOffsets");
    node.loop.advance(20_000);

    assertThat(node.status().offsetsAgeMs()).contains(20_100L);
    assertThat(node.status().problems()).singleElement().asString().contains("'app'");
  }

  @Test
  void aclIsDeletedWithTheSourcesAndTheFenceIsNotCopied() {
    source.acls.add(READ);
    node.loop.advance(100);
    source.acls.set(
        0, new Acl(READ.resource(), Acl.EVERYONE, "*", AclOperation.WRITE, PermissionType.DENY));
    node.loop.advance(SLOW_MS);

    assertThat(node.image().acls().size()).isZero();
    assertThat(node.status().problems()).singleElement().asString().contains("denies WRITE");
  }

  @Test
  void aclsAreReportedAndNotCopiedWithoutAnAuthorizer() {
    var open = new MirrorFixture(MirrorOptions.DEFAULTS, false);
    open.source.acls.add(READ);
    open.loop.advance(100);

    assertThat(open.image().acls().size()).isZero();
    assertThat(open.status().problems()).singleElement().asString().contains("no authorizer");
  }

  @Test
  void optionsSelectTopicsGroupsAndAcls() {
    var some =
        new MirrorFixture(
            new MirrorOptions(List.of("a"), List.of(), List.of("g"), false, 1 << 20, false, false),
            true);
    some.source.create("a", 5);
    some.source.create("b", 5);
    some.source.commit("g", "a", 1);
    some.source.commit("h", "a", 1);
    some.source.failing.add("acls");
    some.loop.advance(100);

    assertThat(some.image().topic("b")).isEmpty();
    assertThat(some.offset("g", "a")).isPresent();
    assertThat(some.offset("h", "a")).isEmpty();
    assertThat(some.status().problems()).isEmpty();
  }

  @Test
  void pausedMirrorDoesNotContactTheSource() {
    node.loop.advance(2);
    node.setPaused(true);
    int queries = source.queries;
    node.loop.advance(SLOW_MS);
    assertThat(source.queries).isEqualTo(queries);

    node.setPaused(false);
    node.loop.advance(100);
    assertThat(offset()).isEqualTo(7);
  }

  @Test
  void coordinatorRunsOnlyOnTheController() {
    node.isController = false;
    node.loop.advance(SYNC_MS);
    assertThat(source.queries).isZero();
    assertThat(node.describe()).isEmpty();

    node.isController = true;
    node.loop.advance(1_000);
    assertThat(offset()).isEqualTo(7);
  }

  @Test
  void deletedMirrorLeavesNoTimer() {
    node.loop.advance(100);
    node.change(new MirrorChange.Delete(node.mirror().id(), true));
    node.loop.advance(SLOW_MS);

    assertThat(node.loop.timers()).isZero();
  }

  @Test
  void unreachableSourceIsReported() {
    node.loop.advance(100);
    source.failing.add("metadata");
    node.loop.advance(20_000);

    assertThat(node.status().sourceProblem()).contains("no metadata");
    assertThat(node.status().contactAgeMs().orElseThrow()).isGreaterThan(20_000);
  }

  @Test
  void problemsAreLimitedAndPrintable() {
    for (int i = 0; i < 200; i++) {
      source.commit("\n" + i + "x".repeat(5_000), "orders", 1);
    }
    source.failing.add("groupOffsets");
    node.loop.advance(100);

    assertThat(node.status().problems())
        .hasSize(SyncStatus.MAX_ENTRIES)
        .allMatch(it -> PrintableText.isPrintable(it) && it.length() < 500)
        .endsWith("102 more are not shown.");
  }

  @Test
  void offsetsBeyondTheMemoryLimitAreReported() {
    var large = new MirrorRequest.CopiedOffset(1, "m".repeat(30_000));
    for (int i = 0; i < 2_000; i++) {
      source.setActive("g" + i, false);
      source.groupOffsets.put(
          "g" + i,
          new Source.GroupOffsets(Map.of(new SourcePartition("orders", 0), large), Set.of()));
    }
    node.loop.advance(100);

    assertThat(node.status().problems().getFirst()).contains("heap size");
    assertThat(node.status().offsetsAgeMs()).isEmpty();
    assertThat(node.sent).hasSizeLessThan(1_000);
  }

  @Test
  @Tag("slow")
  void tenThousandGroupsAreCopied() {
    for (int i = 1; i < 10_000; i++) {
      source.commit("g" + i, "orders", 1);
    }
    node.loop.advance(1_000);

    assertThat(node.offsetWrites).isEqualTo(10_000);
    assertThat(node.status().groups()).isEqualTo(10_000);
  }
}
