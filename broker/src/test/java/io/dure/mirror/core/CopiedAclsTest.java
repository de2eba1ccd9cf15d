package io.dure.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.MirrorOptions;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which ACLs a mirror copies and deletes. */
class CopiedAclsTest {
  private final CopiedAcls rules =
      new CopiedAcls(
          MirrorSelection.of(new MirrorOptions(List.of("o.*"), List.of(), List.of(), true, 1)),
          List.of("orders"),
          List.of("old", "zebra"));

  private static Acl allow(ResourcePattern pattern, AclOperation operation) {
    return new Acl(pattern, "User:a", "*", operation, PermissionType.ALLOW);
  }

  private static Acl read(String topic) {
    return allow(ResourcePattern.literal(ResourceType.TOPIC, topic), AclOperation.READ);
  }

  @Test
  void topicAclIsCopiedIfItCanApplyToACopiedTopic() {
    assertThat(
            Stream.of("*", "orders", "offers", "old", "payments")
                .filter(it -> rules.copies(read(it))))
        .containsExactly("*", "orders", "offers");
    assertThat(
            Stream.of("o", "ord", "ol", "z")
                .filter(it ->
                    rules.copies(
                        allow(
                            ResourcePattern.prefixed(ResourceType.TOPIC, it), AclOperation.READ))))
        .containsExactly("o", "ord");
  }

  @Test
  void onlyIdempotentWriteIsCopiedForTheCluster() {
    var cluster = ResourcePattern.literal(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);

    assertThat(Arrays.stream(AclOperation.values()).filter(it -> rules.copies(allow(cluster, it))))
        .containsExactly(AclOperation.IDEMPOTENT_WRITE);
  }

  @Test
  void onlyTheFenceIsOmittedFromDenials() {
    ResourcePattern orders = read("orders").resource();

    assertThat(
            rules.copies(
                new Acl(orders, Acl.EVERYONE, "*", AclOperation.WRITE, PermissionType.DENY)))
        .isFalse();
    assertThat(
            rules.copies(new Acl(orders, "User:a", "*", AclOperation.WRITE, PermissionType.DENY)))
        .isTrue();
  }

  @Test
  void onlyTheMirrorsAclsForCopiedTopicsAreDeleted() {
    AclSet owned = AclSet.EMPTY.with(read("orders")).with(read("old"));

    assertThat(rules.changes(List.of(read("offers"), read("offers")), owned.with(read("*")), owned))
        .isEqualTo(new CopiedAcls.Changes(List.of(read("offers")), List.of(read("orders")), 1));
  }
}
