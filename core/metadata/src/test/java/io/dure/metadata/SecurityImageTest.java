package io.dure.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.CheckFailed;
import io.dure.metadata.format.ImageSnapshot;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests ACLs, credentials and quotas in the cluster image and in its snapshots. */
class SecurityImageTest {
  private static final ScramCredential CREDENTIAL =
      new ScramCredential("c2FsdA==", "c3RvcmVk", "c2VydmVy", 4_096);
  private static final QuotaEntity ANN =
      QuotaEntity.of(Map.of(QuotaEntity.Kind.USER, Optional.of("ann")));
  private static final QuotaEntity ANY_CLIENT =
      QuotaEntity.of(Map.of(QuotaEntity.Kind.CLIENT_ID, Optional.empty()));

  private static Acl acl(String topic) {
    return new Acl(
        ResourcePattern.literal(ResourceType.TOPIC, topic),
        "User:ann",
        Acl.ANY_HOST,
        AclOperation.READ,
        PermissionType.ALLOW);
  }

  private static ClusterImage image(MetadataRecord... records) {
    return ClusterImage.EMPTY.apply(List.of(records), records.length);
  }

  private static MetadataRecord credential(String user, ScramMechanism mechanism) {
    return new MetadataRecord.ScramCredentialChanged(user, mechanism, Optional.of(CREDENTIAL));
  }

  @Test
  void snapshotPreservesAdditionsAndRemovals() {
    ClusterImage image =
        image(
            new MetadataRecord.AclCreated(acl("a")),
            new MetadataRecord.AclCreated(acl("b")),
            new MetadataRecord.AclDeleted(acl("a")),
            credential("ann", ScramMechanism.SHA_512),
            credential("ann", ScramMechanism.SHA_256),
            credential("bob", ScramMechanism.SHA_256),
            new MetadataRecord.ScramCredentialChanged(
                "ann", ScramMechanism.SHA_256, Optional.empty()),
            new MetadataRecord.ScramCredentialChanged(
                "bob", ScramMechanism.SHA_256, Optional.empty()),
            new MetadataRecord.QuotaChanged(ANN, "producer_byte_rate", Optional.of(5.5)),
            new MetadataRecord.QuotaChanged(ANY_CLIENT, "request_percentage", Optional.of(1.0)),
            new MetadataRecord.QuotaChanged(ANY_CLIENT, "request_percentage", Optional.empty()));

    ClusterImage read = ImageSnapshot.read(ImageSnapshot.write(image));

    assertThat(read).isEqualTo(image);
    List<Acl> acls = new ArrayList<>();
    read.acls().forEach(acls::add);
    assertThat(acls).containsExactly(acl("b"));
    assertThat(read.credentials().users()).containsExactly("ann");
    assertThat(read.credentials().of(ScramMechanism.SHA_512, "ann")).contains(CREDENTIAL);
    assertThat(read.credentials().of(ScramMechanism.SHA_256, "ann")).isEmpty();
    assertThat(read.credentials().of(ScramMechanism.SHA_256, "bob")).isEmpty();
    assertThat(read.quotas().all()).extracting(QuotasImage.Quotas::entity).containsExactly(ANN);
    assertThat(read.quotas().of(ANN)).containsOnly(Map.entry("producer_byte_rate", 5.5));
  }

  @Test
  void duplicateOrMissingAclFailsInvariantCheck() {
    ClusterImage image = image(new MetadataRecord.AclCreated(acl("a")));

    assertThatThrownBy(() -> image.apply(List.of(new MetadataRecord.AclCreated(acl("a"))), 2))
        .isInstanceOf(CheckFailed.class);
    assertThatThrownBy(() -> image.apply(List.of(new MetadataRecord.AclDeleted(acl("b"))), 2))
        .isInstanceOf(CheckFailed.class);
  }

  @Test
  void toStringOmitsSecrets() {
    assertThat(credential("ann", ScramMechanism.SHA_256).toString())
        .doesNotContain("c2FsdA==")
        .doesNotContain("c3RvcmVk")
        .doesNotContain("c2VydmVy");
  }
}
