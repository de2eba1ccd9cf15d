package io.dure.mirror.core;

import static io.dure.security.PermissionType.ALLOW;
import static io.dure.security.PermissionType.DENY;
import static io.dure.security.ResourceType.GROUP;
import static io.dure.security.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.MirrorOptions;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which ACLs a mirror copies and deletes. */
class CopiedAclsTest {
  private static final List<String> NAMES = List.of("o", "old", "order", "orders", "out", "zebra");
  private static final List<String> COPIED = List.of("order", "out");

  private static CopiedAcls rules(boolean wide, List<String> topics, List<String> promoted) {
    return new CopiedAcls(
        MirrorSelection.of(
            new MirrorOptions(List.of("o.*"), List.of(), List.of(), true, 1, wide, false)),
        wide,
        new CopiedAcls.Resources(topics, topics, true, promoted, List.of("old", "zebra")));
  }

  private static Acl read(PermissionType permission, ResourcePattern pattern) {
    return new Acl(pattern, "User:a", "*", AclOperation.READ, permission);
  }

  private static Acl read(String topic) {
    return read(ALLOW, ResourcePattern.literal(TOPIC, topic));
  }

  private static List<Acl> added(boolean wide, Stream<Acl> source) {
    return rules(wide, COPIED, List.of())
        .changes(source.toList(), AclSet.EMPTY, AclSet.EMPTY)
        .added();
  }

  private static boolean allows(AclSet acls, ResourceType type, String name) {
    return new Authorizer(Set.of(), false)
        .permissionsOf("User:a", "127.0.0.1", acls)
        .decide(AclOperation.READ, type, name)
        .allowed();
  }

  private static AclSet changed(AclSet acls, List<Acl> added, List<Acl> removed) {
    AclSet all = added.stream().reduce(acls, AclSet::with, (a, _) -> a);
    return removed.stream().reduce(all, AclSet::without, (a, _) -> a);
  }

  private static List<Acl> randomAcls(Random random) {
    List<Acl> acls = new ArrayList<>();
    for (int i = random.nextInt(8); i > 0; i--) {
      ResourceType type = random.nextBoolean() ? TOPIC : GROUP;
      String name = NAMES.get(random.nextInt(NAMES.size()));
      acls.add(
          read(
              random.nextInt(3) == 0 ? DENY : ALLOW,
              switch (random.nextInt(5)) {
                case 0 -> ResourcePattern.literal(type, "*");
                case 1, 2 -> ResourcePattern.prefixed(type, name);
                default -> ResourcePattern.literal(type, name);
              }));
    }
    return acls;
  }

  /** The source's ACLs and the option change three times, with or without a promoted topic. */
  @ParameterizedTest
  @Tag("slow")
  @ValueSource(booleans = {false, true})
  void copiedResourcesHaveTheSourcesPermissionsAndOthersNeverMore(boolean hasPromoted) {
    for (int seed = 0; seed < 2_000; seed++) {
      var random = new Random(seed);
      AclSet local = AclSet.EMPTY;
      List<Acl> source = new ArrayList<>();
      for (int round = 0; round < 3; round++) {
        source.removeIf(_ -> random.nextInt(3) == 0);
        source.addAll(randomAcls(random));
        boolean wide = random.nextBoolean();
        CopiedAcls rules = rules(wide, COPIED, hasPromoted ? List.of("moved") : List.of());
        CopiedAcls.Changes changes = rules.changes(source, local, local);
        local = changes.applyTo(local);
        if (hasPromoted) {
          // A wide ACL is removed only after the promoted topic has received its own.
          changes = rules.changes(source, local, local);
          local = changes.applyTo(local);
        }

        AclSet original = changed(AclSet.EMPTY, source, List.of());
        for (ResourceType type : List.of(TOPIC, GROUP)) {
          for (String name : NAMES) {
            var resource = ResourcePattern.literal(type, name);
            boolean mayHaveMoved = hasPromoted && type == GROUP;
            if (mayHaveMoved
                && (changes.deleted().stream().anyMatch(it -> it.resource().includes(resource))
                    || (!COPIED.contains(name) && local.contains(read(ALLOW, resource))))) {
              continue;
            }
            boolean expected = allows(original, type, name);
            boolean allowed = allows(local, type, name);
            assertThat(
                    COPIED.contains(name)
                        ? allowed != expected
                        : allowed && !(expected && (wide || hasPromoted)))
                .as("seed %d, round %d: %s %s", seed, round, type, name)
                .isFalse();
          }
        }
        CopiedAcls.Changes again = rules.changes(source, local, local);
        assertThat(again.added()).as("seed %d", seed).isEmpty();
        assertThat(again.removed()).as("seed %d", seed).isEmpty();
      }
    }
  }

  @Test
  void wideOptionCopiesTheAclsThatCanApplyToACopiedTopic() {
    assertThat(added(true, Stream.of("*", "order", "offer", "old", "pay").map(it -> read(it))))
        .containsExactly(read("*"), read("order"), read("offer"));
  }

  @Test
  void onlyIdempotentWriteIsCopiedForTheClusterAndOnlyWithTheOption() {
    var cluster = ResourcePattern.literal(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    List<Acl> all =
        Arrays.stream(AclOperation.values())
            .map(it -> new Acl(cluster, "User:a", "*", it, ALLOW))
            .toList();

    assertThat(added(false, all.stream())).isEmpty();
    assertThat(added(true, all.stream()))
        .extracting(Acl::operation)
        .containsExactly(AclOperation.IDEMPOTENT_WRITE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheFenceIsOmittedFromDenials(boolean wide) {
    ResourcePattern order = read("order").resource();
    var fence = new Acl(order, Acl.EVERYONE, "*", AclOperation.WRITE, DENY);
    var denial = new Acl(order, "User:a", "*", AclOperation.WRITE, DENY);

    assertThat(added(wide, Stream.of(fence, denial, read("order"))))
        .containsExactly(denial, read("order"));
  }

  @Test
  void onlyTheMirrorsAclsAreDeletedAndNotThoseOfPromotedTopics() {
    AclSet owned = AclSet.EMPTY.with(read("order")).with(read("old")).with(read("zebra"));

    assertThat(
            rules(false, COPIED, List.of("old"))
                .changes(List.of(), owned.with(read("*")), owned)
                .removed())
        .containsExactly(read("order"), read("zebra"));
  }

  @Test
  void tooManyNarrowedAclsAddNothingAndKeepDenials() {
    List<String> topics = IntStream.range(0, 10_000).mapToObj(i -> "o" + i).toList();
    List<Acl> source = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      source.add(new Acl(read("*").resource(), "User:" + i, "*", AclOperation.READ, ALLOW));
    }
    source.add(read(DENY, read("*").resource()));
    AclSet owned = AclSet.EMPTY.with(read(DENY, read("o1").resource())).with(read("o1"));

    CopiedAcls.Changes changes = rules(false, topics, List.of()).changes(source, owned, owned);

    assertThat(changes.tooMany()).isTrue();
    assertThat(changes.added()).isEmpty();
    assertThat(changes.removed()).containsExactly(read("o1"));
  }
}
