package io.dure.mirror.coordinator;

import static io.dure.security.PermissionType.ALLOW;
import static io.dure.security.PermissionType.DENY;
import static io.dure.security.ResourceType.GROUP;
import static io.dure.security.ResourceType.TOPIC;
import static io.dure.security.ResourceType.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorPhase;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Ann's application uses {@code orders}, and Bob's uses {@code invoices}. Both move to Dure. */
class AccessTest {
  private static final long SLOW_MS = 2L * MirrorFixture.TIMING.slowSyncMs();
  private static final Acl ANN_TOPIC = acl(ALLOW, "ann", TOPIC, "orders");
  private static final Acl ANN_GROUP = acl(ALLOW, "ann", GROUP, "app");
  private static final Acl ANN_ID = acl(ALLOW, "ann", TRANSACTIONAL_ID, "app-1");
  private static final Acl BOB_TOPIC = acl(ALLOW, "bob", TOPIC, "invoices");

  private MirrorFixture node = start(MirrorOptions.DEFAULTS);

  private static Acl acl(PermissionType permission, String user, ResourceType type, String name) {
    return new Acl(
        ResourcePattern.literal(type, name), "User:" + user, "*", AclOperation.ALL, permission);
  }

  private static MirrorFixture start(MirrorOptions options) {
    var node = new MirrorFixture(options, Optional.of(new Authorizer(Set.of(), false)));
    node.source.create("orders", 10);
    node.source.create("invoices", 10);
    node.source.commit("app", "orders", 7);
    node.source.acls.addAll(List.of(ANN_TOPIC, ANN_GROUP, BOB_TOPIC));
    return node;
  }

  private MirrorPhase promote(String topic) {
    node.loop.advance(100);
    node.promote(topic);
    node.loop.advance(SLOW_MS);
    return node.phase(topic);
  }

  private void grantHere(Acl acl) {
    node.controller.configure(new MetadataRecord.AclCreated(acl));
    node.loop.advance(SLOW_MS);
  }

  @Test
  void omittedTransactionalIdBlocksOnlyThePrincipalsTopics() {
    node.source.acls.add(ANN_ID);
    assertThat(promote("invoices")).isEqualTo(MirrorPhase.PROMOTED);
    assertThat(promote("orders")).isEqualTo(MirrorPhase.CATCHING_UP);
    assertThat(node.status().blockers()).singleElement().asString().contains("User:ann", "app-1");

    grantHere(acl(ALLOW, "ann", TRANSACTIONAL_ID, "*"));
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.PROMOTED);
  }

  @Test
  void lossOfAccessCanBeAcceptedByPrincipal() {
    node.source.acls.addAll(List.of(ANN_ID, acl(ALLOW, "bob", TRANSACTIONAL_ID, "b")));
    node.loop.advance(100);

    assertThat(promoteAccepting("ACCESS_DENIED:User:ann")).isEqualTo(MirrorPhase.CATCHING_UP);
    assertThat(promoteAccepting("ACCESS_DENIED:User:ann", "ACCESS_DENIED:User:bob"))
        .isEqualTo(MirrorPhase.PROMOTED);
  }

  private MirrorPhase promoteAccepting(String... accepted) {
    node.change(
        new MirrorChange.BeginSwitch(
            node.mirror().id(),
            node.mirror().step(),
            false,
            Optional.empty(),
            false,
            List.of(accepted)));
    node.loop.advance(SLOW_MS);
    return node.phase("orders");
  }

  @Test
  void resourcesWithoutAnAclBlockUntilThisClusterHasOne() {
    node.source.acls.clear();
    assertThat(promote("orders")).isEqualTo(MirrorPhase.CATCHING_UP);
    assertThat(node.status().blockers())
        .asString()
        .contains("topic 'orders'", "group 'app'")
        .doesNotContain("invoices");

    grantHere(ANN_TOPIC);
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.CATCHING_UP);
    grantHere(ANN_GROUP);
    assertThat(node.phase("orders")).isEqualTo(MirrorPhase.PROMOTED);
  }

  @Test
  void forgottenFenceOfThisClusterBlocksButAnUnrelatedDenialDoesNot() {
    var fence = new Acl(ANN_TOPIC.resource(), Acl.EVERYONE, "*", AclOperation.WRITE, DENY);
    node.source.acls.add(fence);
    grantHere(fence);
    grantHere(acl(DENY, "eve", TOPIC, "*"));

    assertThat(promote("invoices")).isEqualTo(MirrorPhase.PROMOTED);
    assertThat(promote("orders")).isEqualTo(MirrorPhase.CATCHING_UP);
    assertThat(node.status().blockers()).singleElement().asString().contains("DENY User:*");
  }

  @Test
  void differenceInAccessDoesNotStopTheCopyOfTopicsAndAcls() {
    node.source.acls.addAll(List.of(ANN_ID, acl(DENY, "eve", TOPIC, "*")));
    node.loop.advance(SLOW_MS);

    assertThat(node.image().topic("orders")).isPresent();
    assertThat(node.image().acls().contains(ANN_GROUP)).isTrue();
  }

  @Test
  void sourceAclsBlockAClusterWithoutAnAuthorizer() {
    node = new MirrorFixture(MirrorOptions.DEFAULTS, false);
    node.source.create("orders", 10);
    node.source.acls.add(ANN_TOPIC);

    assertThat(promote("orders")).isEqualTo(MirrorPhase.CATCHING_UP);
  }

  @Test
  void deletionForAMovedApplicationIsReportedInsteadOfApplied() {
    node = start(new MirrorOptions(List.of(), List.of(), List.of(), true, 1 << 20, true, false));
    node.source.acls.add(ANN_ID);
    assertThat(promote("orders")).isEqualTo(MirrorPhase.PROMOTED);

    node.source.acls.clear();
    node.loop.advance(SLOW_MS);

    assertThat(List.of(ANN_TOPIC, ANN_GROUP, ANN_ID)).allMatch(node.image().acls()::contains);
    assertThat(node.image().acls().contains(BOB_TOPIC)).isFalse();
    assertThat(node.status().problems()).asString().contains("2 ACL(s) were deleted on the source");
  }

  @Test
  void deletionOfAWideAclAppliesOnlyToTopicsThatHaveNotMoved() {
    node = start(new MirrorOptions(List.of(), List.of(), List.of(), true, 1 << 20, true, false));
    Acl wide = acl(ALLOW, "eve", TOPIC, "*");
    node.source.acls.add(wide);
    assertThat(promote("orders")).isEqualTo(MirrorPhase.PROMOTED);

    node.source.acls.remove(wide);
    node.loop.advance(2 * SLOW_MS);

    assertThat(node.image().acls().contains(wide)).isFalse();
    assertThat(node.image().acls().contains(acl(ALLOW, "eve", TOPIC, "orders"))).isTrue();
  }

  @Test
  void denialForAMovedGroupIsNotCopied() {
    assertThat(promote("orders")).isEqualTo(MirrorPhase.PROMOTED);
    Acl denial = acl(DENY, "ann", GROUP, "app");

    node.source.acls.add(denial);
    node.loop.advance(SLOW_MS);

    assertThat(node.image().acls().contains(denial)).isFalse();
    assertThat(node.image().acls().contains(ANN_GROUP)).isTrue();
  }

  @Test
  void deniedTopicIsNotReportedAsDeleted() {
    node.loop.advance(100);
    node.source.denied.add("orders");
    assertThat(promote("orders")).isEqualTo(MirrorPhase.CATCHING_UP);
    assertThat(node.status().blockers())
        .asString()
        .contains("may no longer describe")
        .doesNotContain("deleted", "failover");

    node.source.denied.clear();
    node.source.topics.remove("orders");
    node.loop.advance(SLOW_MS);
    assertThat(node.status().blockers())
        .asString()
        .contains("was deleted on the source", "failover")
        .doesNotContain("describe");
  }
}
