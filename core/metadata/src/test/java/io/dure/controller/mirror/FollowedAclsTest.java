package io.dure.controller.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mirror deletes only the ACLs that it has created. */
class FollowedAclsTest {
  private static final Acl ANN = acl("ann", PermissionType.ALLOW);
  private static final Acl BOB = acl("bob", PermissionType.ALLOW);

  private final TestCluster cluster = TestCluster.of(1);
  private final TestMirror mirror = new TestMirror(cluster);

  private static Acl acl(String user, PermissionType permission) {
    ResourcePattern topic = ResourcePattern.literal(ResourceType.TOPIC, "a");
    return new Acl(topic, "User:" + user, Acl.ANY_HOST, AclOperation.READ, permission);
  }

  private MirrorChange change(List<Acl> added, List<Acl> removed) {
    return new MirrorChange.FollowAcls(TestMirror.ID, mirror.step(), added, removed);
  }

  private List<Acl> acls() {
    List<Acl> all = new ArrayList<>();
    cluster.image.acls().forEach(all::add);
    return all;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aclThatOperatorCreatedIsKept(boolean operatorFirst) {
    if (operatorFirst) {
      mirror.execute(new Command.CreateAcls(List.of(ANN)));
    }
    mirror.accept(change(List.of(ANN, BOB, BOB), List.of()));
    if (!operatorFirst) {
      mirror.execute(new Command.CreateAcls(List.of(ANN)));
    }

    mirror.accept(change(List.of(), List.of(ANN, BOB, BOB)));

    assertThat(acls()).containsExactly(ANN);
  }

  @Test
  void everyChangeOfTheMirrorIsAudited() {
    mirror.accept(change(List.of(ANN), List.of()));
    mirror.follow(mirror.topic("a", 1, Map.of("retention.ms", "5")));
    mirror.follow(mirror.topic("a", 3, Map.of("retention.ms", "6")));
    mirror.accept(new MirrorChange.Delete(TestMirror.ID, true));

    assertThat(cluster.audited)
        .containsExactly(
            "mirror old: added ACL: ALLOW User:ann from * to READ on LITERAL TOPIC a",
            "mirror old: created topic a with 1 partitions and the settings {retention.ms=5}",
            "mirror old: configured topic a: set retention.ms=6",
            "mirror old: increased topic a to 3 partitions",
            "mirror old: removed ACL: ALLOW User:ann from * to READ on LITERAL TOPIC a",
            "mirror old: erased topic a");
  }

  @Test
  void deletionEndsOwnership() {
    mirror.accept(change(List.of(ANN), List.of()));
    assertThat(mirror.mirrors().aclsOf(mirror.image()).contains(ANN)).isTrue();

    cluster.configure(new MetadataRecord.AclDeleted(ANN));

    assertThat(mirror.mirrors().aclsOf(mirror.image()).size()).isZero();
    mirror.assertIgnored(change(List.of(), List.of(ANN)));
  }

  @Test
  void largeChangeRestrictsAccessFirst() {
    Acl oldDenial = acl("old", PermissionType.DENY);
    Acl newDenial = acl("new", PermissionType.DENY);
    mirror.accept(change(List.of(oldDenial, ANN), List.of()));
    List<Acl> added = new ArrayList<>();
    IntStream.range(0, 1_200).forEach(i -> added.add(acl("u" + i, PermissionType.ALLOW)));
    added.add(newDenial);
    int start = cluster.log.size();

    mirror.accept(change(added, List.of(oldDenial, ANN)));

    assertThat(cluster.log.get(start)).isEqualTo(new MetadataRecord.AclCreated(newDenial));
    assertThat(cluster.log.get(start + 2)).isEqualTo(new MetadataRecord.AclDeleted(ANN));
    assertThat(cluster.log.getLast()).isEqualTo(new MetadataRecord.AclDeleted(oldDenial));
    assertThat(acls()).hasSize(1_201);
  }

  @Test
  void aclsOutliveMirrorAndNoLongerChange() {
    mirror.accept(change(List.of(ANN), List.of()));
    MirrorChange late = change(List.of(BOB), List.of(ANN));
    mirror.promote();

    mirror.assertStale(late);
    mirror.assertRejected(change(List.of(BOB), List.of(ANN)), "no longer copies");
    mirror.accept(new MirrorChange.Delete(TestMirror.ID, false));

    assertThat(acls()).containsExactly(ANN);
    assertThat(mirror.mirrors().acls()).isEmpty();
  }
}
