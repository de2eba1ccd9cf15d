package io.dure.security;

import static io.dure.security.AclOperation.ALL;
import static io.dure.security.AclOperation.ALTER;
import static io.dure.security.AclOperation.ALTER_CONFIGS;
import static io.dure.security.AclOperation.CREATE;
import static io.dure.security.AclOperation.DELETE;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.DESCRIBE_CONFIGS;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.AclOperation.WRITE;
import static io.dure.security.PermissionType.ALLOW;
import static io.dure.security.PermissionType.DENY;
import static io.dure.security.ResourceType.GROUP;
import static io.dure.security.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests authorization decisions against the rules of Apache Kafka's StandardAuthorizer. */
class AuthorizerTest {
  private static final Authorizer STRICT = new Authorizer(Set.of("User:root"), false);
  private static final Authorizer LENIENT = new Authorizer(Set.of("User:root"), true);
  private static final String HOST = "10.0.0.1";

  private static Acl acl(
      ResourcePattern on, String principal, AclOperation operation, PermissionType permission) {
    return new Acl(on, principal, Acl.ANY_HOST, operation, permission);
  }

  private static ResourcePattern topic(String name) {
    return ResourcePattern.literal(TOPIC, name);
  }

  private static ResourcePattern topics(String prefix) {
    return ResourcePattern.prefixed(TOPIC, prefix);
  }

  private static boolean allows(AclOperation operation, String topic, Acl... acls) {
    return permissions(STRICT, acls).decide(operation, TOPIC, topic).allowed();
  }

  private static ClientPermissions permissions(Authorizer authorizer, Acl... acls) {
    return authorizer.permissionsOf("User:ann", HOST, RandomAcls.set(List.of(acls)));
  }

  @Test
  void operationWithoutMatchingAclIsDenied() {
    assertThat(allows(READ, "a")).isFalse();
    assertThat(allows(READ, "a", acl(topic("b"), "User:ann", READ, ALLOW))).isFalse();
    assertThat(allows(READ, "a", acl(topic("a"), "User:bob", READ, ALLOW))).isFalse();
    assertThat(allows(READ, "a", acl(topic("a"), "User:ann", WRITE, ALLOW))).isFalse();
    assertThat(allows(READ, "a", acl(ResourcePattern.literal(GROUP, "a"), "User:ann", READ, ALLOW)))
        .isFalse();
  }

  @Test
  void literalPrefixedAndWildcardAclsMatch() {
    assertThat(allows(READ, "orders", acl(topic("orders"), "User:ann", READ, ALLOW))).isTrue();
    assertThat(allows(READ, "orders", acl(topics("ord"), "User:ann", READ, ALLOW))).isTrue();
    assertThat(allows(READ, "orders", acl(topics("orders"), "User:ann", READ, ALLOW))).isTrue();
    assertThat(allows(READ, "ord", acl(topics("orders"), "User:ann", READ, ALLOW))).isFalse();
    assertThat(allows(READ, "orders", acl(topic("ord"), "User:ann", READ, ALLOW))).isFalse();
    assertThat(allows(READ, "orders", acl(topic("*"), "User:ann", READ, ALLOW))).isTrue();
    assertThat(allows(READ, "orders", acl(topics("*"), "User:ann", READ, ALLOW))).isFalse();
    assertThat(allows(READ, "orders", acl(topic("*"), "User:*", ALL, ALLOW))).isTrue();
  }

  @Test
  void denyTakesPrecedenceOverAllow() {
    Acl allowed = acl(topic("orders"), "User:ann", READ, ALLOW);

    assertThat(allows(READ, "orders", allowed, acl(topic("*"), "User:*", ALL, DENY))).isFalse();
    assertThat(allows(READ, "orders", allowed, acl(topics("o"), "User:ann", READ, DENY))).isFalse();
    assertThat(allows(READ, "orders", allowed, acl(topics("o"), "User:ann", WRITE, DENY))).isTrue();
  }

  @Test
  void allowImpliesDescribeButDenyDoesNot() {
    for (AclOperation operation : List.of(READ, WRITE, DELETE, ALTER)) {
      assertThat(allows(DESCRIBE, "a", acl(topic("a"), "User:ann", operation, ALLOW))).isTrue();
      assertThat(
              allows(
                  DESCRIBE,
                  "a",
                  acl(topic("a"), "User:ann", DESCRIBE, ALLOW),
                  acl(topic("a"), "User:ann", operation, DENY)))
          .isTrue();
    }
    assertThat(allows(DESCRIBE, "a", acl(topic("a"), "User:ann", CREATE, ALLOW))).isFalse();
    assertThat(allows(DESCRIBE_CONFIGS, "a", acl(topic("a"), "User:ann", ALTER_CONFIGS, ALLOW)))
        .isTrue();
    assertThat(allows(DESCRIBE, "a", acl(topic("a"), "User:ann", ALTER_CONFIGS, ALLOW))).isFalse();
    assertThat(allows(READ, "a", acl(topic("a"), "User:ann", DESCRIBE, ALLOW))).isFalse();
  }

  @Test
  void hostsAreComparedLiterally() {
    assertThat(allows(READ, "a", new Acl(topic("a"), "User:ann", HOST, READ, ALLOW))).isTrue();
    assertThat(allows(READ, "a", new Acl(topic("a"), "User:ann", "10.0.0.2", READ, ALLOW)))
        .isFalse();
  }

  @Test
  void allowEveryoneAppliesOnlyToResourcesWithoutAcls() {
    Acl bobs = acl(topics("bobs-"), "User:bob", READ, ALLOW);

    assertThat(permissions(LENIENT, bobs).decide(READ, TOPIC, "a").allowed()).isTrue();
    assertThat(permissions(LENIENT, bobs).decide(READ, TOPIC, "bobs-1").allowed()).isFalse();
    assertThat(permissions(LENIENT, bobs).decide(READ, GROUP, "bobs-1").allowed()).isTrue();
    assertThat(
            permissions(LENIENT, acl(topic("*"), "User:bob", READ, ALLOW))
                .decide(READ, TOPIC, "a")
                .allowed())
        .isFalse();
  }

  @Test
  void superUserBypassesDenyAcls() {
    AclSet acls = RandomAcls.set(List.of(acl(topic("*"), "User:*", ALL, DENY)));
    ClientPermissions root = STRICT.permissionsOf("User:root", HOST, acls);

    assertThat(root.decide(DELETE, TOPIC, "a")).isEqualTo(new Decision.SuperUser());
    assertThat(root.allowsOnAny(WRITE, TOPIC)).isTrue();
  }

  @Test
  void decisionIncludesMatchingAcl() {
    Acl allowed = acl(topic("a"), "User:ann", READ, ALLOW);
    Acl denied = acl(topics("a"), "User:*", READ, DENY);

    assertThat(permissions(STRICT, allowed).decide(READ, TOPIC, "a"))
        .isEqualTo(new Decision.ByAcl(allowed));
    assertThat(permissions(STRICT, allowed, denied).decide(READ, TOPIC, "a"))
        .isEqualTo(new Decision.ByAcl(denied));
    assertThat(permissions(STRICT, allowed).decide(WRITE, TOPIC, "a"))
        .isEqualTo(new Decision.ByDefault(false));
  }

  @Test
  void allowsOnAnyFailsOnlyIfAllAllowedResourcesAreDenied() {
    Acl written = acl(topic("orders"), "User:ann", WRITE, ALLOW);
    Acl prefixed = acl(topics("orders"), "User:ann", WRITE, ALLOW);

    assertThat(permissions(STRICT).allowsOnAny(WRITE, TOPIC)).isFalse();
    assertThat(permissions(STRICT, written).allowsOnAny(WRITE, TOPIC)).isTrue();
    assertThat(permissions(STRICT, written).allowsOnAny(WRITE, GROUP)).isFalse();
    assertThat(permissions(STRICT, written).allowsOnAny(READ, TOPIC)).isFalse();
    Acl denied = acl(topic("orders"), "User:*", WRITE, DENY);
    assertThat(permissions(STRICT, written, denied).allowsOnAny(WRITE, TOPIC)).isFalse();
    assertThat(permissions(STRICT, prefixed, denied).allowsOnAny(WRITE, TOPIC)).isTrue();
    Acl deniedPrefix = acl(topics("or"), "User:*", WRITE, DENY);
    assertThat(permissions(STRICT, written, prefixed, deniedPrefix).allowsOnAny(WRITE, TOPIC))
        .isFalse();
    Acl deniedLonger = acl(topics("orders-1"), "User:*", WRITE, DENY);
    assertThat(permissions(STRICT, prefixed, deniedLonger).allowsOnAny(WRITE, TOPIC)).isTrue();
    assertThat(permissions(LENIENT).allowsOnAny(WRITE, TOPIC)).isTrue();
  }

  /** Compares the authorizer with a direct application of the documented rules to every ACL. */
  @Test
  void decisionsMatchLinearSearch() {
    for (long seed = 0; seed < 300; seed++) {
      var random = new Random(seed);
      List<Acl> acls = RandomAcls.some(random, 1 + random.nextInt(40));
      Authorizer authorizer = random.nextBoolean() ? STRICT : LENIENT;
      for (String principal : List.of("User:ann", "User:bob", "User:eve")) {
        ClientPermissions permissions =
            authorizer.permissionsOf(principal, HOST, RandomAcls.set(acls));
        for (int i = 0; i < 40; i++) {
          ResourceType type = RandomAcls.one(random, RandomAcls.TYPES);
          String name = RandomAcls.name(random);
          AclOperation operation = RandomAcls.one(random, List.of(READ, WRITE, DESCRIBE, ALTER));
          assertThat(permissions.decide(operation, type, name).allowed())
              .as("seed %d: %s %s %s %s by %s", seed, principal, operation, type, name, acls)
              .isEqualTo(expected(authorizer, acls, principal, operation, type, name));
        }
      }
    }
  }

  private static boolean expected(
      Authorizer authorizer,
      List<Acl> acls,
      String principal,
      AclOperation operation,
      ResourceType type,
      String name) {
    List<Acl> matching =
        acls.stream()
            .filter(acl -> acl.resource().type() == type && acl.resource().covers(name))
            .toList();
    List<Acl> deciding =
        matching.stream()
            .filter(acl -> acl.principal().equals(principal) || acl.principal().equals("User:*"))
            .filter(acl -> acl.appliesTo(operation, HOST))
            .toList();
    return deciding.isEmpty()
        ? authorizer.allowsWithoutAcl() && matching.isEmpty()
        : deciding.stream().allMatch(acl -> acl.permission() == ALLOW);
  }
}
