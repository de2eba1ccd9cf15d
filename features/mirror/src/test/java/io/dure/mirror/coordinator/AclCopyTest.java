package io.dure.mirror.coordinator;

import static io.dure.security.PermissionType.ALLOW;
import static io.dure.security.PermissionType.DENY;
import static io.dure.security.ResourceType.GROUP;
import static io.dure.security.ResourceType.TOPIC;
import static io.dure.security.ResourceType.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirroredTopic;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.model.MirrorRecovery;
import io.dure.rpc.MirrorRequest;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A mirror of {@code orders} and its group {@code app} must not affect the local {@code payroll}.
 */
class AclCopyTest {
  private static final long SYNC_MS = MirrorFixture.TIMING.syncMs() + 100L;
  private static final long SLOW_MS = MirrorFixture.TIMING.slowSyncMs() + SYNC_MS;
  private static final Acl ALL_TOPICS = acl(ALLOW, "*", TOPIC, "*");
  private static final Acl ALL_GROUPS = acl(ALLOW, "*", GROUP, "*");
  private static final Acl ALL_IDS = acl(ALLOW, "*", TRANSACTIONAL_ID, "*");
  private static final Acl NOT_BOB = acl(DENY, "bob", TOPIC, "*");

  private final MirrorFixture node = new MirrorFixture();
  private final FakeSource source = node.source;

  private static Acl acl(PermissionType permission, String user, ResourceType type, String name) {
    return new Acl(
        ResourcePattern.literal(type, name), "User:" + user, "*", AclOperation.ALL, permission);
  }

  AclCopyTest() {
    node.controller.create("payroll", 1, 1);
    source.create("orders", 10);
    source.commit("app", "orders", 7);
    source.acls.addAll(List.of(ALL_TOPICS, ALL_GROUPS, ALL_IDS));
  }

  private boolean allows(String user, ResourceType type, String name) {
    return new Authorizer(Set.of(), false)
        .permissionsOf("User:" + user, "127.0.0.1", node.image().acls())
        .decide(AclOperation.DESCRIBE, type, name)
        .allowed();
  }

  private List<Acl> acls() {
    List<Acl> all = new ArrayList<>();
    node.image().acls().forEach(all::add);
    return all;
  }

  /** Copies the ACLs as they are, as release e10bb8d3 did. */
  private void copyUnchanged() {
    node.change(
        new MirrorChange.FollowAcls(
            node.mirror().id(), node.mirror().step(), List.copyOf(source.acls), List.of()));
  }

  /** Loses the requests that add such an ACL. */
  private void loseAdditions(Predicate<Acl> lost) {
    node.loses =
        request ->
            request instanceof MirrorRequest.Change(MirrorChange.FollowAcls change, _)
                && change.added().stream().anyMatch(lost);
  }

  @Test
  void wideAclsAreNarrowedToTheCopiedResourcesAndReported() {
    source.acls.add(acl(ALLOW, "ann", GROUP, "accounting"));
    source.commit("*", "orders", 1);
    node.loop.advance(100);

    assertThat(acls())
        .containsExactlyInAnyOrder(acl(ALLOW, "*", TOPIC, "orders"), acl(ALLOW, "*", GROUP, "app"));
    assertThat(node.status().problems())
        .singleElement()
        .asString()
        .contains("4 ACL(s)", "ALLOW User:* from * to ALL on LITERAL TOPIC *", "--wide-acls");
  }

  @Test
  void narrowedAclsFollowNewTopicsNewGroupsAndRevocations() {
    node.loop.advance(100);
    source.create("invoices", 1);
    source.commit("mailer", "invoices", 1);
    node.loop.advance(SYNC_MS);
    assertThat(allows("ann", TOPIC, "invoices")).isTrue();
    assertThat(allows("ann", GROUP, "mailer")).isTrue();

    source.groups.remove("mailer");
    source.groupOffsets.remove("mailer");
    node.loop.advance(SLOW_MS);
    assertThat(allows("ann", GROUP, "mailer")).isFalse();

    source.acls.clear();
    node.loop.advance(SLOW_MS);
    assertThat(acls()).isEmpty();
  }

  @Test
  void groupsKeepTheirAclsWhileTheSourceCannotShowThem() {
    node.loop.advance(100);

    source.failing.add("groups");
    node.loop.advance(2 * SLOW_MS);
    assertThat(allows("ann", GROUP, "app")).isTrue();

    source.failing.clear();
    source.topics.remove("orders");
    node.loop.advance(2 * SLOW_MS);
    assertThat(allows("ann", GROUP, "app")).isTrue();
    assertThat(allows("ann", TOPIC, "orders")).isTrue();
  }

  @Test
  void groupThatAppearsInTheFinalCheckGetsItsAcls() {
    node.loop.advance(100);
    node.leadersSeal = false;
    node.promote();
    node.loop.advance(2 * SYNC_MS);
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.SEALING);

    source.commit("late", "orders", 1);
    node.leadersSeal = true;
    node.seal();
    node.loop.advance(SYNC_MS);

    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.PROMOTED);
    assertThat(allows("ann", GROUP, "late")).isTrue();
  }

  @Test
  void topicIsNotCreatedBeforeItsNarrowedDenial() {
    source.acls.add(NOT_BOB);
    node.loop.advance(100);
    assertThat(allows("bob", TOPIC, "orders")).isFalse();
    assertThat(acls()).doesNotContain(NOT_BOB);

    source.create("invoices", 1);
    loseAdditions(it -> it.permission() == DENY);
    node.loop.advance(SLOW_MS);
    assertThat(node.image().topic("invoices")).isEmpty();
    assertThat(allows("bob", TOPIC, "invoices")).isFalse();

    node.loses = _ -> false;
    source.failing.add("acls");
    node.loop.advance(SLOW_MS);
    assertThat(node.image().topic("invoices")).isEmpty();

    source.failing.clear();
    node.loop.advance(SYNC_MS);
    assertThat(node.image().topic("invoices")).isPresent();
    assertThat(allows("bob", TOPIC, "invoices")).isFalse();
  }

  @Test
  void revocationIsCopiedAlthoughAGrantFails() {
    node.loop.advance(100);
    source.acls.set(0, acl(ALLOW, "bob", TOPIC, "*"));
    loseAdditions(_ -> true);
    node.loop.advance(2 * SLOW_MS);

    assertThat(allows("ann", TOPIC, "orders")).isFalse();
  }

  @Test
  void wideAclsOfAnEarlierReleaseAreNarrowedWithoutInterruptingAccess() {
    source.acls.add(NOT_BOB);
    copyUnchanged();
    node.loses =
        _ -> {
          assertThat(allows("ann", TOPIC, "orders") && allows("ann", GROUP, "app")).isTrue();
          return false;
        };
    node.loop.advance(100);

    assertThat(allows("ann", TOPIC, "payroll")).isFalse();
    assertThat(acls()).contains(NOT_BOB).doesNotContain(ALL_TOPICS, ALL_GROUPS, ALL_IDS);
    assertThat(node.status().problems()).anyMatch(it -> it.contains("copied earlier"));
  }

  @Test
  void wideAclsThatPromotedTopicsMayNeedAreKeptWithTheirDenials() {
    source.create("invoices", 1);
    node.loop.advance(100);
    node.promote("orders");
    node.loop.advance(SLOW_MS);
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.PROMOTED);
    copyUnchanged();

    source.acls.add(acl(DENY, "bob", TRANSACTIONAL_ID, "billing"));
    source.acls.add(acl(DENY, "ann", TOPIC, "orders"));
    node.loop.advance(SLOW_MS);

    assertThat(acls()).contains(ALL_TOPICS, ALL_GROUPS, ALL_IDS);
    assertThat(allows("bob", TRANSACTIONAL_ID, "billing")).isFalse();
    assertThat(allows("ann", TOPIC, "orders")).as("the promoted topic").isTrue();
    assertThat(node.status().problems()).singleElement().asString().contains("copied earlier");
  }

  @Test
  void optionCopiesAclsUnchangedUntilItIsTurnedOff() {
    setWideAcls(true);
    node.loop.advance(SLOW_MS);
    assertThat(acls()).containsExactlyInAnyOrderElementsOf(source.acls);
    assertThat(node.status().problems()).isEmpty();

    setWideAcls(false);
    node.loop.advance(SLOW_MS);
    assertThat(acls()).hasSize(2).allMatch(it -> it.resource().isSingle());
  }

  private void setWideAcls(boolean wide) {
    alter(new MirrorOptions(List.of(), List.of(), List.of(), true, 1 << 20, wide, false));
  }

  private void alter(MirrorOptions options) {
    node.change(
        new MirrorChange.Alter(
            node.mirror().id(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(options)));
  }

  @Test
  void turningAclsOffReleasesAWaitingPromotion() {
    source.failing.add("acls");
    node.loop.advance(100);
    node.promote();
    node.loop.advance(SLOW_MS);
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.CATCHING_UP);

    alter(new MirrorOptions(List.of(), List.of(), List.of(), false, 1 << 20, false, false));
    node.loop.advance(SLOW_MS);

    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.PROMOTED);
  }

  @Test
  void changedPatternsSelectNewTopicsAndKeepExistingCopies() {
    node.loop.advance(100);
    alter(new MirrorOptions(List.of("a.*"), List.of("ab"), List.of(), true, 1 << 20, false, false));
    Stream.of("aa", "ab", "b").forEach(it -> source.create(it, 1));
    node.loop.advance(SYNC_MS);
    assertThat(node.image().mirrors().topicsOf(node.mirror()))
        .map(MirroredTopic::name)
        .containsExactlyInAnyOrder("orders", "aa");

    node.change(
        new MirrorChange.Recover(
            node.mirror().id(),
            List.of(node.image().topic("orders").orElseThrow().id()),
            MirrorRecovery.RECOPY));
    node.loop.advance(SLOW_MS);
    assertThat(node.image().topic("orders")).isEmpty();
    assertThat(allows("ann", TOPIC, "orders")).isFalse();
  }

  @Test
  void optionsDoNotChangeDuringTheFinalCheck() {
    node.loop.advance(100);
    node.leadersSeal = false;
    node.promote();
    node.loop.advance(2 * SYNC_MS);
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.SEALING);

    assertThatThrownBy(() -> setWideAcls(true)).hasMessageContaining("final check");
  }

  @Test
  void deletionWithErasureKeepsTheAclsOfMovedApplications() {
    source.create("invoices", 1);
    node.loop.advance(100);
    node.promote("orders");
    node.loop.advance(SLOW_MS);

    node.change(new MirrorChange.Delete(node.mirror().id(), true));

    assertThat(acls())
        .containsExactlyInAnyOrder(acl(ALLOW, "*", TOPIC, "orders"), acl(ALLOW, "*", GROUP, "app"));
  }

  @Test
  void deletionWithErasureLeavesNoAcl() {
    copyUnchanged();
    source.acls.add(NOT_BOB);
    node.loop.advance(100);

    node.change(new MirrorChange.Delete(node.mirror().id(), true));

    assertThat(acls()).isEmpty();
  }
}
